// What the tests of all packages need of the system: waiting, virtual time, mutants, other programs, and the rules of
// Windows on Linux.

import { spawnSync } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';

export { EventQueue } from './event-queue.ts';
export {
  checkFit,
  type Edit,
  importMutated,
  type Killer,
  killMutants,
  type Mutant,
  putBack,
  transformOf,
} from './mutant.ts';
export { requirePrograms, requireRoot } from './requirements.ts';
export { turnUntil, until } from './until.ts';
export { importVariant, ROOT, type Transform } from './variant.ts';

/** Under the rules of Windows, this bit of a file's mode stands for the mark of a download. */
export const MARK_BIT = 0o1000;

/** The value of NODE_OPTIONS that puts a process under the rules of Windows. It is empty outside Linux. */
export const WINDOWS_RULES =
  process.platform === 'linux' ? `--import=${import.meta.resolve('./windows-rules.ts')}` : '';

export function isMarkedAsDownloaded(path: string): boolean {
  if (process.platform === 'win32') return existsSync(`${path}:Zone.Identifier`);
  if (process.platform === 'linux') return (statSync(path).mode & MARK_BIT) !== 0;
  return spawnSync('xattr', ['-p', 'com.apple.quarantine', path]).status === 0;
}
