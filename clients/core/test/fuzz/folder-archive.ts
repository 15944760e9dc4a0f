// The archive of a folder. Its manifest is changed, and the rest is given the length that the manifest demands.

import assert from 'node:assert/strict';
import { utf8 } from '@rockpool/protocol';
import type { FuzzTarget } from '@rockpool/protocol/fuzz';
import {
  decodeManifest,
  encodeManifest,
  type ManifestEntry,
  TRAILER_BYTES,
} from '../../src/blocks/folders/manifest.ts';
import { headerOf, layOut } from '../../src/blocks/folders/tar.ts';
import { openFolder, safePaths } from '../../src/index.ts';

const entry = (path: string, kind: ManifestEntry['kind'], size = 0, isAligned = false) => {
  return { path: utf8(path), kind, size, modifiedMs: 1_700_000_000_000, isAligned };
};
const MANIFESTS = [
  [entry('a', 'folder'), entry('a/run', 'executable', 9), entry('A/Run.txt', 'file', 600, true)],
  [
    entry('é/con.', 'file', 2 ** 34),
    entry(`${'deep/'.repeat(30)}x`, 'file'),
    entry('../x', 'file'),
  ],
];

/** Only the end of the archive exists, since a reader looks at nothing else. */
function archiveWith(manifest: Uint8Array) {
  const entries = decodeManifest(manifest.subarray(0, -TRAILER_BYTES));
  const tarBytes = entries === undefined ? 1024 : layOut(entries).length;
  const read = async (offset: number, length: number) => {
    assert.ok(offset >= 0 && length >= 0 && offset + length <= tarBytes + manifest.length);
    return offset < tarBytes
      ? new Uint8Array(length)
      : manifest.slice(offset - tarBytes, offset - tarBytes + length);
  };
  return { entries, size: tarBytes + manifest.length, read };
}

export const target: FuzzTarget = {
  samples: MANIFESTS.map((entries) => encodeManifest(entries) ?? new Uint8Array(0)),
  words: ['/', '..', '.', '\\', ' ', 'a', 'ß', ':', '\0'.repeat(15)],
  bytesMax: 64 * 1024,
  shortRuns: 400,
  async accepts(input) {
    if (input.length >= TRAILER_BYTES && input.length % 8 !== 0) {
      const length = input.length - TRAILER_BYTES;
      new DataView(input.buffer).setUint32(length, length);
    }
    const { entries = [], ...archive } = archiveWith(input);
    // No file is as large as that, and beyond it numbers are not exact.
    if (archive.size > Number.MAX_SAFE_INTEGER) return false;
    const opened = await openFolder(archive);
    if (!opened.ok) return false;
    for (const member of opened.value) await member.read(Math.max(0, member.size - 1), 2);
    for (const it of layOut(entries).placed.slice(0, 4)) {
      assert.equal(headerOf(it, true).length, it.offset - it.headerOffset);
    }
    for (const rules of ['linux', 'portable'] as const) {
      const paths: string[][] = safePaths(opened.value, rules).map(({ names }) =>
        names.map((it) => Buffer.from(it).toString('latin1')),
      );
      for (const name of paths.flat()) assert.doesNotMatch(name, /^\.{0,2}$|[/\0]|^.{256}/s);
      const files: string[][] = paths.filter((_, at) => opened.value[at]?.kind !== 'folder');
      assert.equal(new Set(files.map((names) => names.join('/'))).size, files.length);
    }
    return true;
  },
};
