// Checks that a name is neither empty nor too long.

import { utf8 } from '@rockpool/protocol';
import type { Failure } from '../result.ts';
import { failed } from '../result.ts';

/** Returns undefined if the name is valid. The name must have been cleaned already. */
export function nameFailure(name: string, bytesMax: number): Failure | undefined {
  if (name === '') return failed('NAME_EMPTY');
  return utf8(name).length > bytesMax ? failed('NAME_TOO_LONG') : undefined;
}
