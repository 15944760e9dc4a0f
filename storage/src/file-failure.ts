// Tells damage apart from other reasons why a file of the database cannot be used. Only damage loses data. A full
// disk or a missing permission does not, and the operator can fix either without replacing the node.

import { shortageOf } from './shortage.ts';
import type { FailWith, StoreFailureCode } from './store-failure.ts';
import { isSystemError } from './system-error.ts';

const ACCESS_DENIED = {
  codes: ['EACCES', 'EPERM'],
  words: /Permission denied|Operation not permitted|Access is denied/,
};
const READ_ONLY = { codes: ['EROFS'], words: /Read-only file system/ };

/** `defaultCode` is the code for a reason that is neither a shortage nor a missing permission. */
export function fileFailure<E extends Error>(
  place: string,
  cause: unknown,
  {
    failWith,
    defaultCode,
  }: { readonly failWith: FailWith<E>; readonly defaultCode: StoreFailureCode },
): E {
  const shortage = shortageOf(cause);
  if (shortage !== undefined) return failWith('STORE_SHORTAGE', `${place}: ${shortage}`, { cause });
  if (isSystemError(cause, READ_ONLY))
    return failWith('STORE_OPEN_FAILED', `${place}: the disk is read-only`, { cause });
  if (isSystemError(cause, ACCESS_DENIED)) {
    return failWith('STORE_OPEN_FAILED', `${place}: access is denied`, { cause });
  }
  return failWith(defaultCode, `${place} cannot be read.`, { cause });
}
