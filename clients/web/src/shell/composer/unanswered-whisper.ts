// Finds a recent whisper that the person has not answered yet.

import type { Entry, PoolView } from '@rockpool/client-core';

/** After this many further messages, the conversation has moved on. */
const LATER_MESSAGES_MAX = 4;

/**
 * Returns a recent whisper to the person, if they have written nothing since. Their next message may be meant as a
 * reply to that whisper.
 */
export function unansweredWhisper({
  entries,
  ignored,
}: Pick<PoolView, 'entries' | 'ignored'>): Entry | undefined {
  let later = 0;
  const last = entries.findLast((entry) => {
    if (entry.kind !== 'text' && entry.kind !== 'file') return false;
    if (ignored[entry.author.userId]?.how === 'blocked') return false;
    return entry.mine || entry.whisperTo !== undefined || ++later > LATER_MESSAGES_MAX;
  });
  return last?.mine || later > LATER_MESSAGES_MAX ? undefined : last;
}
