// Computes an identity that tells a file or directory from its copies.

import type { Stats } from 'node:fs';
import { HAS_FIXED_BIRTH_TIMES } from '@rockpool/system/abilities';

/**
 * Returns a value that survives a rename, but differs for a copy. For files on Linux only the birth time is used,
 * because no program can set the birth time, and FAT has no stable inodes.
 */
export function birthOf(stat: Stats | undefined): string {
  if (stat === undefined) return '';
  const isTimeEnough = HAS_FIXED_BIRTH_TIMES && stat.isFile() && stat.birthtimeMs > 0;
  return `${isTimeEnough ? '' : stat.ino}:${stat.birthtimeMs}`;
}
