// The person's messages that would stay behind if the page were closed now.

import { type PoolView, statusIfHere, unsentDeletionsIn } from '@rockpool/client-core';
import type { Message } from '../rights.ts';
import { poolTraits } from '../traits.ts';

/** By then the person knows that the message waits, and a warning would only be in the way. */
const WARNED_MS = 10 * 60_000;

/** Whether the mailbox is on and works, so that people need not be online together. */
export function usesMailbox(pool: PoolView): boolean {
  return poolTraits(pool).laterDelivery === 'works';
}

/** Whether somebody waits for a recent message or deletion that neither another device nor the mailbox has. */
export function hasOnlyHere(pool: PoolView, nowMs: number): boolean {
  const others = pool.members.flatMap(({ devices }) => devices).filter(({ isThis }) => !isThis);
  const isOwnPool = pool.members.some(({ userId }) => userId === pool.id);
  if (isOwnPool ? others.length === 0 : pool.members.length === 1) return false;
  if (unsentDeletionsIn(pool).some(({ timeMs }) => nowMs - timeMs <= WARNED_MS)) return true;
  // Every connected device carries a whispered text on, although it is not counted as a copy.
  const isConnected = others.some(({ path }) => path === 'direct' || path === 'relayed');
  const { isUploading } = poolTraits(pool);
  const isOnlyHere = (entry: Message) => {
    if (!entry.mine || (entry.kind === 'text' && entry.whisperTo && isConnected)) return false;
    const { timeMs } = (entry.kind === 'text' && entry.versions?.at(-1)) || entry;
    if (nowMs - timeMs > WARNED_MS && !isUploading?.(entry.id)) return false;
    return statusIfHere(entry, pool)?.copies === 0;
  };
  return (
    pool.entries.some((it) => it.kind === 'text' && isOnlyHere(it)) || pool.files.some(isOnlyHere)
  );
}
