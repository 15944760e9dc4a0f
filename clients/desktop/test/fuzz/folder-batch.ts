// The changes of a shared folder, in a batch that a writer has signed.

import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import {
  acceptedChanges,
  conflictPath,
  DELETED,
  FOLDER,
  FolderIndex,
} from '@rockpool/client-core/folders';
import { encodeCbor } from '@rockpool/protocol';
import type { FuzzTarget } from '@rockpool/protocol/fuzz';
import {
  encodeFolderChanges,
  FOLDER_BATCH_BYTES_MAX,
  type FolderChange,
} from '@rockpool/protocol/live';

const FILE = {
  kind: 'file',
  size: 5,
  data: 'ab'.repeat(32),
  isExecutable: true,
  modifiedMs: 1,
} as const;
const CHANGES: readonly FolderChange[] = [
  { ...FOLDER, path: 'a', vector: [[1, 1]] },
  {
    ...FILE,
    path: 'a/b/é.txt',
    vector: [
      [1, 2],
      [7, 1],
    ],
  },
  { ...DELETED, kind: 'link', data: '2e2e', path: 'a/b', vector: [[7, 2]] },
  { ...DELETED, path: 'a/b/é.txt', vector: [[1, 3]] },
];

type Arguments = Parameters<typeof acceptedChanges>;
const writer = { user: [0, new Uint8Array(32)], sign: new Uint8Array(65) };
/** A member can sign anything, so every signature holds. */
const deps = {
  pool: new Uint8Array(32),
  device: () => writer,
  knownDevice: () => writer,
  describe: () => ({ isRemoved: false }),
  crypto: { verifyP256: async () => true },
} as unknown as Arguments[0];
const settings = { id: '00'.repeat(16), definition: {} } as Arguments[1];

export const target: FuzzTarget = {
  samples: [encodeFolderChanges(CHANGES), encodeFolderChanges(CHANGES.slice(1, 2))],
  isCbor: true,
  words: ['/', '..', '.', 'a/', '.rockpool', '\\', '\ufeff'],
  bytesMax: FOLDER_BATCH_BYTES_MAX,
  shortRuns: 300,
  async accepts(changes) {
    const batch = encodeCbor({ author: new Uint8Array(32), changes, sig: new Uint8Array(64) });
    const accepted = await acceptedChanges(deps, settings, 'sender', batch);
    if (accepted === undefined || typeof accepted === 'string') return false;
    const index = new FolderIndex();
    index.add('first', CHANGES);
    for (const path of new Set(index.add('second', accepted).touched)) {
      const copy = conflictPath(
        path,
        { data: index.target(path)?.data ?? '', date: '2026-12-28', device: path },
        1,
      );
      for (const it of [path, copy]) assert.equal(resolve('/folder', it), `/folder/${it}`);
    }
    return true;
  },
};
