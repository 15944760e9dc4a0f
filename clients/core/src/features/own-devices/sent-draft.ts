// A draft travels only between the devices of its person, and its message through any member. So a device may have the message,
// and not yet know that the draft has ended.

import type { Entry } from '../../view/entries.ts';

/** Enough to tell one text from another. */
const COMPARED_WORDS_MAX = 50;

/**
 * Whether a later message of the person has over half of the draft's words. The text may have been edited before it was sent.
 * `entries` are sorted, the newest last.
 */
export function wasSent(draft: string, sharedMs: number, entries: readonly Entry[]): boolean {
  const words = draft.toLowerCase().split(/\s+/, COMPARED_WORDS_MAX).filter(Boolean);
  const since = entries.slice(entries.findLastIndex(({ timeMs }) => timeMs < sharedMs) + 1);
  return since.some((entry) => {
    if (!entry.mine || entry.kind !== 'text') return false;
    const text = (entry.versions?.[0] ?? entry).text.toLowerCase();
    return 2 * words.filter((word) => text.includes(word)).length > words.length;
  });
}
