// Defines schemas for the arguments that programs give to actions, in addition to the protocol's schemas.

import type { Schema } from '@rockpool/protocol';

/** Accepts any text as a person typed it. The action cleans the text, and has its own length limit. */
export const anyText: Schema<string> = (value) =>
  typeof value === 'string' ? undefined : 'must be a text';

export const flag: Schema<boolean | undefined> = (value) =>
  value === undefined || typeof value === 'boolean' ? undefined : 'must be true or false';
