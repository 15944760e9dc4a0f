import type { Entry } from './entries.ts';

/** Such an entry needs no attention, so it neither moves its pool up in a list nor replaces the newest message there. */
export function isMinorChange({ kind }: Pick<Entry, 'kind'>): boolean {
  return kind === 'renamed' || kind === 'setting';
}
