// Tells which entries of a conversation are minor changes.

import type { Entry } from './entries.ts';

/**
 * A minor change needs no attention, so it neither moves its pool up in the list of pools nor replaces the newest
 * message shown there.
 */
export function isMinorChange({ kind }: Pick<Entry, 'kind'>): boolean {
  return kind === 'renamed' || kind === 'setting';
}
