// Shapes for the arguments that programs give to actions, beside those of the protocol.

import type { Schema } from '@rockpool/protocol';

/** A text as a person typed it. The action cleans it, and has its own limit. */
export const anyText: Schema<string> = (value) =>
  typeof value === 'string' ? undefined : 'must be a text';

export const flag: Schema<boolean | undefined> = (value) =>
  value === undefined || typeof value === 'boolean' ? undefined : 'must be true or false';
