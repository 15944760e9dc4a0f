// [FOLD-6] Computes the device name, date and hash that appear in the name of a file's conflict copy.

import type { FolderContent } from '@rockpool/protocol/live';
import type { DeviceDescription } from '../program-topics/api.ts';
import type { Origin } from './folder-index/conflict-names.ts';

const END_OF_9999_MS = 253_402_300_799_999;

/** The date is in UTC, so that it is the same on all devices. */
export function originOf({ data, modifiedMs }: FolderContent, author: DeviceDescription): Origin {
  const date = new Date(Math.min(modifiedMs, END_OF_9999_MS)).toISOString().slice(0, 10);
  return { data, date, device: author.name ?? author.person };
}
