// Exports all pools of this person: each as a folder with its conversation, its files, and the signed history from which
// another device can restore both.

import { type Bytes, utf8, type WireRecord } from '@rockpool/protocol';
import { numberedFileName, safeFileName } from '../../base/text/safe-file-name.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { FileEntry } from '../../view/entries.ts';
import { nameWithId, sharesNameWith } from '../../view/shared-names.ts';
import type { Export, ExportedFile } from './api.ts';
import { type Conversation, htmlPieces, jsonPieces } from './conversation-files.ts';
import { encodePart, PART_ITEMS_MAX } from './history-file.ts';
import { usersOf } from './users-of.ts';
import { WholeHistory } from './whole-history.ts';

const PIECE_BYTES = 1024 * 1024;
const PIECE_CHARACTERS = 64 * 1024;
/** Each message is exported three times: in the signed history, in the HTML file and in the JSON file. */
const COPIES_PER_MESSAGE = 3;
/**
 * Each pool stays open for this long, because the caller reads the exported files after the action has returned.
 * Reading still works once a pool has closed, and gives the state in which it closed.
 */
const KEPT_OPEN_MS = 60_000;

export async function exportPools(engine: FeatureContext): Promise<Export> {
  const files: ExportedFile[] = [];
  let bytes = 0;
  const freeFolder = uniqueNames();
  for (const openPool of engine.openPools.values()) {
    if (!openPool.isMember || (openPool.isOwn && openPool.view().entries.length === 0)) continue;
    engine.sleep.keepOpen(openPool.id, KEPT_OPEN_MS);
    const exported = await exportPool(engine, openPool, freeFolder(openPool.view().name));
    files.push(...exported.files);
    bytes += exported.bytes;
  }
  return { bytes, files };
}

async function exportPool(
  engine: FeatureContext,
  openPool: OpenPool,
  folder: string,
): Promise<Export> {
  const entries = await openPool.allFiles();
  const history = new WholeHistory(openPool.logs, entries);
  const {
    files,
    pathOf,
    bytes: fileBytes,
  } = exportedFiles(engine, openPool, entries.fileEntries());
  const isNameShared = sharesNameWith([...openPool.view().members, ...history.everJoined()]);
  const conversation: Conversation = {
    pool: { id: openPool.id, name: openPool.view().name },
    pathOf,
    nameOf: (person) => (isNameShared(person) ? nameWithId(person) : person.name),
  };
  const all: readonly ExportedFile[] = [
    {
      path: 'messages.html',
      content: () => textOf(htmlPieces(conversation, history.readEntries())),
    },
    { path: 'messages.json', content: () => textOf(jsonPieces(conversation, history.entries())) },
    ...files,
    // The history is the last file, so that an interrupted export is not mistaken for a complete one.
    { path: 'history.rockpool', content: () => historyOf(engine, openPool, history) },
  ];
  return {
    bytes: fileBytes + COPIES_PER_MESSAGE * (await history.estimateBytes()),
    files: all.map((file) => ({ ...file, path: `${folder}/${file.path}` })),
  };
}

/** Files with identical content are exported once. */
function exportedFiles(engine: FeatureContext, openPool: OpenPool, entries: readonly FileEntry[]) {
  const files: ExportedFile[] = [];
  const paths = new Map<string, string>();
  const freeName = uniqueNames();
  let bytes = 0;
  for (const entry of entries) {
    const id = openPool.files.ofEntry(entry.id)?.id;
    const file = id === undefined ? undefined : engine.swarm.file(id);
    if (file?.complete !== true || paths.has(file.id)) continue;
    const path = `files/${freeName(entry.name)}`;
    paths.set(file.id, path);
    files.push({ path, content: () => contentOf(engine, file) });
    bytes += file.size;
  }
  const pathOf = ({ id }: FileEntry) => paths.get(openPool.files.ofEntry(id)?.id ?? '');
  return { files, pathOf, bytes };
}

async function* contentOf(
  { platform }: FeatureContext,
  { blob, size }: { readonly blob: string; readonly size: number },
): AsyncIterable<Bytes> {
  for (let offset = 0; offset < size; offset += PIECE_BYTES) {
    yield await platform.blobs.read(blob, offset, Math.min(PIECE_BYTES, size - offset));
  }
}

async function* textOf(pieces: AsyncIterable<string>): AsyncIterable<Bytes> {
  let text = '';
  for await (const piece of pieces) {
    text += piece;
    if (text.length < PIECE_CHARACTERS) continue;
    yield utf8(text);
    text = '';
  }
  yield utf8(text);
}

async function* historyOf(
  { chains }: FeatureContext,
  { ref: pool, logs }: OpenPool,
  history: WholeHistory,
): AsyncIterable<Bytes> {
  yield encodePart({ kind: 'pool', v: 1, pool });
  const chain = chains.pool(pool);
  if (chain === undefined) throw new Error('the chain of this pool is not stored here');
  for (const ref of usersOf(chain)) {
    for (const chainEntries of pagesOf(chains.user(ref)?.entries ?? [])) {
      yield encodePart({ kind: 'links', chain: 'user', ref, links: chainEntries });
    }
  }
  for (const chainEntries of pagesOf(chain.entries)) {
    yield encodePart({ kind: 'links', chain: 'pool', ref: pool, links: chainEntries });
  }
  const records: WireRecord[] = [];
  // Edits, reactions and other relations to expired messages may still be in the store, and are left out of the export.
  const part = async () =>
    encodePart({ kind: 'records', records: await logs.expired.withoutOrphans(records.splice(0)) });
  for await (const wire of history.wires()) {
    if (records.push(wire) >= PART_ITEMS_MAX) yield await part();
  }
  if (records.length > 0) yield await part();
  yield encodePart({ kind: 'end' });
}

function* pagesOf<T>(items: readonly T[]): Iterable<readonly T[]> {
  for (let at = 0; at < items.length; at += PART_ITEMS_MAX) {
    yield items.slice(at, at + PART_ITEMS_MAX);
  }
}

/** Returns a function that makes file names safe, and numbers the names that would collide on a case-insensitive file system. */
function uniqueNames(): (name: string) => string {
  const next = new Map<string, number>();
  const taken = new Set<string>();
  return (name) => {
    const safe = safeFileName(name);
    const key = safe.toLowerCase();
    for (let number = next.get(key) ?? 1; ; number++) {
      const numbered = numberedFileName(safe, number);
      if (taken.has(numbered.toLowerCase())) continue;
      taken.add(numbered.toLowerCase());
      next.set(key, number + 1);
      return numbered;
    }
  };
}
