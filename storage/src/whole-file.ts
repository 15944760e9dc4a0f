// Creates small files atomically: after a crash or loss of power the file is complete or does not exist.

import { randomBytes } from 'node:crypto';
import { link, open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { remove, syncDirectory } from '@rockpool/system/files';

export { syncDirectory };

const MODE = 0o600;

/** Creates the file durably. Does nothing if it exists. */
export async function writeWholeFile(path: string, content: Uint8Array): Promise<void> {
  const temporaryPath = `${path}.${randomBytes(6).toString('hex')}`;
  const file = await open(temporaryPath, 'wx', MODE);
  try {
    await file.writeFile(content);
    await file.sync();
  } finally {
    await file.close();
  }
  try {
    await link(temporaryPath, path).catch(ignoreExisting);
  } finally {
    await remove(temporaryPath);
  }
  await syncDirectory(dirname(path));
}

function ignoreExisting(error: unknown): void {
  if (error instanceof Error && 'code' in error && error.code === 'EEXIST') return;
  throw error;
}
