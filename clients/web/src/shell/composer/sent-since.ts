// Detects stored drafts that have already been sent. Browsers write localStorage to disk seconds late, so a sent draft
// may reappear after the browser was killed. Each draft is therefore stored with the time of the person's previous
// message, and is compared with the messages after that time.

import type { Entry, Id } from '@rockpool/client-core';

/** Returns the time of the person's last text. `Date.now()` would not do, because entry times may be ahead of it. */
export function lastSentMs(entries: readonly Entry[]): number {
  const last = entries.findLast(({ mine, kind }) => mine && kind === 'text');
  return (last ?? entries[0])?.timeMs ?? 0;
}

/** Returns the texts that the person has sent after `afterMs` to `whisperTo` (or to everybody), as they were before any edit. */
export function sentSince(
  entries: readonly Entry[],
  afterMs: number,
  whisperTo: Id | undefined,
): readonly string[] {
  return entries
    .slice(entries.findLastIndex(({ timeMs }) => timeMs <= afterMs) + 1)
    .flatMap((it) =>
      it.kind === 'text' && it.mine && it.whisperTo?.userId === whisperTo
        ? (it.versions?.[0] ?? it).text
        : [],
    );
}
