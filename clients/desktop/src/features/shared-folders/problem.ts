// Defines the reasons why a path is not in sync.

import { isOpenElsewhere } from '@rockpool/system/files';
import { isDiskFull } from '../../platform/disk-full.ts';

/**
 * `changing`: the path is being changed on this disk.
 * `blocked`: something else occupies the path.
 * `inUse`: a program has locked the file.
 * `binFull`: the file was deleted elsewhere, and the bin has no space for the file.
 * `ignoreRules`: the ignore rules cannot be read.
 * A reason that begins with `E` is the code of a system error.
 */
export type Reason =
  | 'changing'
  | 'blocked'
  | 'unavailable'
  | 'diskFull'
  | 'unsupported'
  | 'inUse'
  | 'binFull'
  | 'ignoreRules'
  | `E${string}`;

export class Problem extends Error {
  readonly reason: Reason;

  constructor(reason: Reason) {
    super(reason);
    this.reason = reason;
  }
}

/** Rethrows any error that is neither a Problem nor an error of the file system. */
export function reasonOf(error: unknown): Reason {
  if (error instanceof Problem) return error.reason;
  if (isDiskFull(error)) return 'diskFull';
  if (isOpenElsewhere(error)) return 'inUse';
  const { code, syscall } = (error ?? {}) as NodeJS.ErrnoException;
  if (syscall === undefined) throw error;
  return code === 'EEXIST' || code === 'ENOTEMPTY' ? 'blocked' : (code as Reason);
}
