// The ZIP file of an import. A library parses it, but each of its failures must reach the reader of an entry.

import type { FuzzTarget } from '@rockpool/protocol/fuzz';
import { BlobWriter, TextReader, ZipWriter } from '@zip.js/zip.js/lib/zip-core-native.js';
import { readZip } from '../../src/features/files/zip-file.ts';

const PIECE_BYTES = 4096;

async function zipOf(options: { level: number; zip64: boolean }): Promise<Uint8Array> {
  const zip = new ZipWriter(new BlobWriter(), {
    ...options,
    lastModDate: new Date(2024, 0),
    extendedTimestamp: false,
  });
  await zip.add('Harbour/files', undefined, { directory: true });
  await zip.add('Harbour/history.rockpool', new TextReader('tide '.repeat(20)));
  return new Uint8Array(await (await zip.close()).arrayBuffer());
}

export const target: FuzzTarget = {
  samples: [await zipOf({ level: 0, zip64: false }), await zipOf({ level: 6, zip64: true })],
  words: ['PK\x01\x02', 'PK\x03\x04', 'PK\x05\x06'],
  bytesMax: 64 * 1024,
  shortRuns: 80,
  async accepts(input) {
    // The page and the import take these two rejections for a damaged file.
    const files = await readZip(new Blob([input])).catch(() => undefined);
    let isWhole = files !== undefined;
    for (const file of files ?? []) {
      const reader = await file.open();
      let piece: Uint8Array | undefined;
      do piece = await reader.read(PIECE_BYTES).catch(() => undefined);
      while (piece?.length === PIECE_BYTES);
      isWhole &&= piece !== undefined;
      await reader.close();
    }
    return isWhole;
  },
};
