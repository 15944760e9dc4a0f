// Creates and deletes the agent's data directory, which contains:
//
// `master-key`: the encrypted master key, or the name of its entry in the keyring.
// `last-batch`: the number of the newest batch in the store, which reveals a loss of the newest data.
// `store/`: LevelDB, with the engine's rows and this device's keys, which are encrypted with the master key. The file
// `state-NUMBER` shows whether the store was restored from a copy.
// `blobs/`: the contents of files, one file each, with a hex name from the engine. `NAME.original` gives the location
// of a file or folder that is read in place.

import { chmod, mkdir, rm } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { syncDirectory } from '@rockpool/storage';
import { keepOthersOut } from '@rockpool/system/directories';
import { AgentError } from './agent-errors.ts';
import { DiskFullError, isDiskFull } from './disk-full.ts';

export interface DataDirectory {
  readonly path: string;
  readonly masterKeyFile: string;
  readonly lastBatchFile: string;
  readonly store: string;
  readonly blobs: string;
}

const OWNER_ONLY = 0o700;

/** Creates the directory if it does not exist, and allows access only to its owner. */
export async function openDataDirectory(location: string): Promise<DataDirectory> {
  const path = resolve(location);
  const directory = {
    path,
    masterKeyFile: join(path, 'master-key'),
    lastBatchFile: join(path, 'last-batch'),
    store: join(path, 'store'),
    blobs: join(path, 'blobs'),
  };
  try {
    const made = await mkdir(path, { recursive: true, mode: OWNER_ONLY });
    // chmod is needed, because mkdir does not change an existing directory. chmod fails if the directory belongs to
    // another user.
    await chmod(path, OWNER_ONLY);
    await keepOthersOut(path);
    await mkdir(directory.blobs, { recursive: true, mode: OWNER_ONLY });
    await syncDirectory(path);
    if (made !== undefined) await syncDirectory(dirname(made));
  } catch (error) {
    if (isDiskFull(error)) throw new DiskFullError(path, { cause: error });
    throw new AgentError('AGENT_DIRECTORY_UNUSABLE', path, { cause: error });
  }
  return directory;
}

/** Deletes the data of a device, keys first. Other files in the directory stay. */
export async function deleteDeviceData(location: string): Promise<void> {
  for (const name of ['master-key', 'store', 'blobs', 'last-batch', 'agent.json', 'agent.log']) {
    await rm(join(resolve(location), name), { recursive: true, force: true });
  }
}
