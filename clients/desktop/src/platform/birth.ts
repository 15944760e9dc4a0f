import type { Stats } from 'node:fs';
import { HAS_FIXED_BIRTH_TIMES } from '@rockpool/system/abilities';

/**
 * Identifies a file or folder: the value survives a rename, but differs for a copy. For files on Linux only the birth time is
 * used, because no program can set it and FAT has no stable inodes.
 */
export function birthOf(stat: Stats | undefined): string {
  if (stat === undefined) return '';
  const isTimeEnough = HAS_FIXED_BIRTH_TIMES && stat.isFile() && stat.birthtimeMs > 0;
  return `${isTimeEnough ? '' : stat.ino}:${stat.birthtimeMs}`;
}
