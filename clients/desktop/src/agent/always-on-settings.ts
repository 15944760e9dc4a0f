// Stores whether an agent is always on, and its disk limit. Both settings are saved, so that a start without the
// options neither changes the device's keys nor fills the disk.

import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { AlwaysOnChoice } from '@rockpool/cli';
import type { StorePort } from '@rockpool/client-core';

const ALWAYS_ON_ROW = 'agent/alwaysOn';
const DISK_LIMIT_ROW = 'agent/diskLimit';
const ALWAYS_ON_DISK_LIMIT_BYTES = 10_000_000_000;

export interface AgentMode {
  readonly isAlwaysOn: boolean;
  readonly isForEverybody: boolean;
  /** The value is Infinity if there is no limit. */
  readonly diskLimitBytes: number;
}

/** Saves the options given at this start, and fills in the others from earlier starts. */
export async function chooseMode(store: StorePort, choice: AlwaysOnChoice): Promise<AgentMode> {
  const remember = async (key: string, chosen: number | boolean | undefined) => {
    if (chosen !== undefined) await store.write([[key, Buffer.from(String(Number(chosen)))]]);
    const row = await store.get(key);
    return row && Number(Buffer.from(row).toString());
  };
  const isAlwaysOn = (await remember(ALWAYS_ON_ROW, choice.isAlwaysOn)) === 1;
  const diskLimitBytes =
    (await remember(DISK_LIMIT_ROW, choice.diskLimitBytes)) ||
    (isAlwaysOn ? ALWAYS_ON_DISK_LIMIT_BYTES : Number.POSITIVE_INFINITY);
  return { isAlwaysOn, isForEverybody: choice.isForEverybody, diskLimitBytes };
}

/** Returns the total size of LevelDB's files. A file that LevelDB deletes during the count is counted as 0. */
export async function storeBytes(dataDirectory: string): Promise<number> {
  const folder = join(dataDirectory, 'store');
  const sizeOf = (name: string) =>
    stat(join(folder, name)).then(
      ({ size }) => size,
      () => 0,
    );
  const sizes = await Promise.all((await readdir(folder)).map(sizeOf));
  return sizes.reduce((sum, size) => sum + size, 0);
}
