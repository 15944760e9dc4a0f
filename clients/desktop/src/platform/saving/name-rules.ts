// Detects which file names the file system of a directory supports.

import { existsSync, rmSync, writeFileSync } from 'node:fs';
import type { NameRules } from '@rockpool/client-core';
import { HAS_BINARY_NAMES } from '@rockpool/system/abilities';

/** Uses test files to find out whether the file system of this empty directory accepts all names and tells the names apart. */
export function nameRulesIn(directory: string): NameRules {
  if (!HAS_BINARY_NAMES) return 'portable';
  const pathOf = (name: string) =>
    Buffer.concat([Buffer.from(`${directory}/`), Buffer.from(name, 'latin1')]);
  // A file system that ignores case may compare names exactly if they are not UTF-8, so case has its own test.
  const names = ['case', 'colon:\xff.'];
  try {
    for (const name of names) writeFileSync(pathOf(name), '', { flag: 'wx' });
    return existsSync(pathOf('CASE')) || existsSync(pathOf('colon:\xff')) ? 'portable' : 'linux';
  } catch {
    return 'portable';
  } finally {
    for (const path of names.map(pathOf)) if (existsSync(path)) rmSync(path);
  }
}
