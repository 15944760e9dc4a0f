// A node that makes its own data may be killed at any moment, and nobody is there to clear up. So the data is made in a
// directory of its own, and moved into place when it is complete.

import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { syncDirectory } from '@rockpool/storage';
import { rename } from '@rockpool/system/files';
import { hasNodeFile, NODE_FILE, prepareDataDir } from './node-files.ts';

const INCOMPLETE = 'new-node.part';
const COMPLETE = 'new-node';

/** `make` gets an empty directory. If it rejects, nothing is left. */
export async function makeDraft(
  dataDir: string,
  make: (directory: string) => Promise<unknown>,
): Promise<void> {
  await prepareDataDir(dataDir);
  const draft = join(dataDir, INCOMPLETE);
  await mkdir(draft, { mode: 0o700 });
  try {
    await make(draft);
    await syncDirectory(draft);
    await rename(draft, join(dataDir, COMPLETE));
  } finally {
    await rm(draft, { recursive: true, force: true });
  }
  await syncDirectory(dataDir);
}

/** Moves a complete draft into place, also if that was interrupted before, and deletes an incomplete one. Never replaces a node. */
export async function settleDraft(dataDir: string): Promise<void> {
  const draft = join(dataDir, COMPLETE);
  const move = (name: string) => rename(join(draft, name), join(dataDir, name));
  if ((await hasNodeFile(draft)) && !(await hasNodeFile(dataDir))) {
    for (const name of await readdir(draft)) if (name !== NODE_FILE) await move(name);
    await syncDirectory(dataDir);
    await move(NODE_FILE);
    await syncDirectory(dataDir);
  }
  for (const name of [COMPLETE, INCOMPLETE]) {
    await rm(join(dataDir, name), { recursive: true, force: true });
  }
}
