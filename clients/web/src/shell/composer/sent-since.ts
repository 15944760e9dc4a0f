// Browsers write localStorage seconds late, so after a kill it may hold a text that has been sent. Each stored text therefore
// names the person's last message before it, and the later ones tell whether it was sent.

import type { Entry, Id } from '@rockpool/client-core';

/** This is the time of an entry and not of the clock, because entries may be ahead of that. */
export function lastSentMs(entries: readonly Entry[]): number {
  const last = entries.findLast(({ mine, kind }) => mine && kind === 'text');
  return (last ?? entries[0])?.timeMs ?? 0;
}

/** The texts that the person has sent to that member, or to everybody, as they were before any edit. */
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
