// Saves a received folder by unpacking its archive.

import { openFolder } from '@rockpool/client-core/for-file-commands';
import type { ReceivedFile } from './received-file.ts';
import type { SaveOptions } from './save-file.ts';
import { codeOf, saveFile } from './save-file.ts';
import type { SavedFolder } from './save-folder.ts';
import { saveFolder } from './save-folder.ts';

/** These error codes mean that the file system refuses a path. */
const PATH_REFUSALS = ['ENAMETOOLONG', 'EEXIST', 'EILSEQ', 'EINVAL', 'EMLINK'];

export interface Saved extends SavedFolder {
  /** If a folder was unpacked, this is the number of its files. */
  readonly files?: number;
  /** If a folder was saved as an archive, this is the reason. */
  readonly notUnpacked?: 'damaged' | 'pathsRefused';
}

/** A folder that cannot be unpacked is saved as its archive, so that nothing is lost and later files are not delayed. */
export async function unpackOrSave(
  archive: ReceivedFile,
  name: string,
  options: SaveOptions,
): Promise<Saved> {
  const opened = await openArchive(archive);
  if (opened.ok) {
    const members = opened.value;
    const files = members.filter(({ kind }) => kind !== 'folder').length;
    try {
      return { ...(await saveFolder({ name, archive, members }, options)), files };
    } catch (error) {
      if (!(error instanceof Error) || !PATH_REFUSALS.includes(codeOf(error.cause))) throw error;
    }
  }
  const path = await saveFile(archive, options);
  return { path, renamed: [], notUnpacked: opened.ok ? 'pathsRefused' : 'damaged' };
}

/** Each read is copied, because the members' paths refer to those bytes, and the reader reuses its buffer. */
export function openArchive({ size, read }: ReceivedFile) {
  return openFolder({ size, read: async (...part) => new Uint8Array(await read(...part)) });
}
