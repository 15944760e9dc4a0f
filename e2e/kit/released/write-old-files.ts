// Stores a browser with settled offers, their part of the backup's list, and the totals of its files.

import type * as Testing from '@rockpool/client-core/testing';
import { keptDevice, load } from './kept-device.ts';
import { type KeptDevice, OLD_FILES } from './rare-forms.ts';

const { TestWorld, poolWithOldFiles, addRowsOfFiles }: typeof Testing = await load(
  'clients/core/testing/index',
);

export async function keptOldFiles(): Promise<KeptDevice> {
  const device = keptDevice(Object.assign(new TestWorld().device(), { poolsSleep: true }));
  await poolWithOldFiles(device, OLD_FILES);
  await addRowsOfFiles(device);
  return device.keep();
}
