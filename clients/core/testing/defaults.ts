// The tests of features run as people do who take every default: the servers have a mailbox with backups, accounts can be
// restored, and a new pool has its mailbox and its backup on. The tests of the layers below, and other programs, choose for themselves.

import type { Test } from 'tap';

const FEATURE_TEST = /clients[\\/]core[\\/]test[\\/]features[\\/]/;

/** Files share a process, so a choice holds only for the file that made it. */
let fileWithout: string | undefined;

export function hasDefaults(): boolean {
  const [, file = ''] = process.argv;
  return FEATURE_TEST.test(file) && file !== fileWithout;
}

/** For a test, or a whole file, that is about delivery without a mailbox or a backup, or about turning them on. */
export function withoutDefaults(t: Pick<Test, 'teardown' | 'parent'>): void {
  const before = fileWithout;
  [, fileWithout] = process.argv;
  if (t.parent === undefined) return;
  t.teardown(() => {
    fileWithout = before;
  });
}
