// Why a path is not in step.

import { isDiskFull } from '../../platform/disk-full.ts';

/**
 * `changing`: on this disk, just now. `blocked`: something else has its place. `inUse`: a program has locked it. `binFull`: it
 * was deleted elsewhere, and the bin could not keep it. `ignoreRules`: they cannot be read. Otherwise the code of a system error.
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

/** Throws an error again that is neither a Problem nor one of the file system. */
export function reasonOf(error: unknown): Reason {
  if (error instanceof Problem) return error.reason;
  if (isDiskFull(error)) return 'diskFull';
  const { code, syscall } = (error ?? {}) as NodeJS.ErrnoException;
  if (syscall === undefined) throw error;
  return code === 'EEXIST' || code === 'ENOTEMPTY' ? 'blocked' : (code as Reason);
}
