// A node that makes its own data may be killed at any moment, and nobody is there to clear up. So the data is made in a
// directory of its own, and moved into place when it is complete.

import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { syncDirectory } from '@rockpool/storage';
import { rename } from '@rockpool/system/files';
import { hasNodeFile, NODE_FILE } from '../node/node-files.ts';

const DRAFT = 'new-node';

/** `make` gets an empty directory, and must write node.json last. If it rejects, nothing is left. */
export async function makeDraft(
  dataDir: string,
  make: (directory: string) => Promise<unknown>,
): Promise<void> {
  const draft = join(dataDir, DRAFT);
  await mkdir(draft, { mode: 0o700 });
  try {
    await make(draft);
    await syncDirectory(draft);
    await syncDirectory(dataDir);
  } catch (error) {
    await rm(draft, { recursive: true, force: true });
    throw error;
  }
}

/** Moves a complete draft into place, also if that was interrupted before, and deletes an incomplete one. */
export async function settleDraft(dataDir: string): Promise<void> {
  const draft = join(dataDir, DRAFT);
  const move = (name: string) => rename(join(draft, name), join(dataDir, name));
  if (await hasNodeFile(draft)) {
    for (const name of await readdir(draft)) if (name !== NODE_FILE) await move(name);
    await syncDirectory(dataDir);
    await move(NODE_FILE);
    await syncDirectory(dataDir);
  }
  await rm(draft, { recursive: true, force: true });
}
