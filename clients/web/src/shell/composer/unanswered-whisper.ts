import type { Entry, PoolView } from '@rockpool/client-core';

/** After this many further messages, the conversation has moved on. */
const LATER_MESSAGES_MAX = 4;

/** A recent whisper to the person, after which they have written nothing. What they write next may be its answer. */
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
