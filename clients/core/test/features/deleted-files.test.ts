import type { FolderChange } from '@rockpool/protocol/live';
import fc from 'fast-check';
import t from 'tap';
import { DELETED } from '../../src/features/shared-folders/folder-index/folder-index.ts';
import { DELETED_KEPT_MAX } from '../../src/features/shared-folders/limits.ts';
import {
  OnDemandIndex,
  type OnDemandIndexDeps,
} from '../../src/features/shared-folders/on-demand/on-demand-index.ts';

const NOW_MS = 1_800_000_000_000;
const change = (path: string, ms: number, data?: string): FolderChange => ({
  ...DELETED,
  ...(data && { kind: 'file', size: 1, data }),
  path,
  vector: [[1, NOW_MS + ms]],
});

function onDemandDeviceWith(batches: readonly (readonly [string, readonly FolderChange[]])[]) {
  const stored = new Set(batches.map(([id]) => id));
  const deps = { onBatch: (id: string) => stored.delete(id) } as unknown as OnDemandIndexDeps;
  const index = new OnDemandIndex('', { name: 'Club', nonce: new Uint8Array(16) }, deps);
  for (const [id, changes] of batches) index.add(new Uint8Array(), changes, id);
  return { deleted: index.deleted.all(), stored: [...stored].sort() };
}

t.test('[FOLD-21] a guest keeps the last version of a deleted file, in any order', async (t) => {
  const batches = Object.entries({
    first: [change('notes', 1, 'one'), change('back', 1, 'old')],
    second: [change('notes', 2, 'two')],
    deletion: [change('notes', 3), change('back', 3)],
    return: [change('back', 4, 'new')],
  });
  const orders = fc.shuffledSubarray(batches, { minLength: batches.length });
  const results = fc.sample(orders, 100).map((it) => {
    const { deleted, stored } = onDemandDeviceWith(it);
    return JSON.stringify([deleted.map((it) => [it.deletedMs, it.versions[0]?.data]), stored]);
  });
  const expected = [[[NOW_MS + 3, 'two']], ['deletion', 'return', 'second']];
  t.strictSame([...new Set(results)], [JSON.stringify(expected)]);
});

t.test('of very many deleted files a guest forgets the oldest', async (t) => {
  const paths = Array.from({ length: DELETED_KEPT_MAX }, (_, at) => `file ${at}`);
  const { deleted, stored } = onDemandDeviceWith([
    ['oldest', [change('oldest', 0, 'data')]],
    ['files', paths.map((path) => change(path, 1, 'data'))],
    ['deletions', ['oldest', ...paths].map((path, at) => change(path, 2 + at))],
  ]);
  t.strictSame([deleted.length, deleted[0]?.path], [DELETED_KEPT_MAX / 2, paths.at(-1)]);
  t.strictSame(stored, ['deletions', 'files']);
});
