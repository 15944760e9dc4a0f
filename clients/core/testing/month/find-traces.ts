// Looks for the labels of texts in all places where a device may keep them.

import { resultOf } from '../test-client.ts';
import type { Device, Disk } from './device.ts';
import { labelsIn } from './labels.ts';
import type { Traces } from './model/screen.ts';

/** Rows are replaced and never changed, so each is searched once. */
const labelsOfRows = new WeakMap<Uint8Array, readonly string[]>();

export async function tracesOnDisk({ store, blobs }: Disk): Promise<Traces> {
  const traces = new Map<string, string>();
  for (const [key, row] of store.rows) {
    const labels = labelsOfRows.get(row) ?? labelsIn(row);
    labelsOfRows.set(row, labels);
    for (const label of labels) traces.set(label, `the row ${key.replace(/[0-9a-f]{24,}/g, '…')}`);
  }
  for (const name of await blobs.names()) {
    const content = await blobs.read(name, 0, Number.POSITIVE_INFINITY);
    for (const label of labelsIn(content)) traces.set(label, 'a stored file');
  }
  return traces;
}

export async function tracesInLists({ rockpool }: Device): Promise<Traces> {
  const lists = {
    'the view': rockpool.view(),
    'the history of files': rockpool.transfers(),
    'the list of links': resultOf(await rockpool.fileLinks()),
    'the search': resultOf(await rockpool.search({ words: 'said', limit: 1_000 })),
  };
  return new Map(
    Object.entries(lists).flatMap(([place, list]) =>
      labelsIn(JSON.stringify(list)).map((label) => [label, place]),
    ),
  );
}

export async function tracesInExport({ rockpool }: Device): Promise<Traces> {
  const traces = new Map<string, string>();
  for (const file of resultOf(await rockpool.exportPools()).files) {
    const content = Buffer.concat(await Array.fromAsync(file.content()));
    for (const label of [...labelsIn(file.path), ...labelsIn(content)]) {
      traces.set(label, `the export's ${file.path}`);
    }
  }
  return traces;
}
