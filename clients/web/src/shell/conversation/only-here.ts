// Detects the person's messages that would remain undelivered if the page were closed.

import { type PoolView, statusIfHere, unsentDeletionsIn } from '@rockpool/client-core';
import type { Message } from '../rights.ts';
import { poolTraits } from '../traits.ts';

/** Older messages cause no warning, because by then the person knows that the message is waiting. */
const WARNING_AGE_MAX_MS = 10 * 60_000;

/** Whether the mailbox is on and works, so that people need not be online together. */
export function usesMailbox(pool: PoolView): boolean {
  return poolTraits(pool).laterDelivery === 'works';
}

/** Returns true if a recent message or deletion has recipients but has reached neither another device nor the mailbox. */
export function hasUndeliveredMessages(pool: PoolView, nowMs: number): boolean {
  const others = pool.members.flatMap(({ devices }) => devices).filter(({ isThis }) => !isThis);
  const isOwnPool = pool.members.some(({ userId }) => userId === pool.id);
  if (isOwnPool ? others.length === 0 : pool.members.length === 1) return false;
  if (unsentDeletionsIn(pool).some(({ timeMs }) => nowMs - timeMs <= WARNING_AGE_MAX_MS))
    return true;
  // A whispered text is safe once any device is connected. That device forwards it, but is not counted in `copies`.
  const isConnected = others.some(({ path }) => path === 'direct' || path === 'relayed');
  const { isUploading } = poolTraits(pool);
  const isOnlyHere = (entry: Message) => {
    if (!entry.mine || (entry.kind === 'text' && entry.whisperTo && isConnected)) return false;
    const { timeMs } = (entry.kind === 'text' && entry.versions?.at(-1)) || entry;
    if (nowMs - timeMs > WARNING_AGE_MAX_MS && !isUploading?.(entry.id)) return false;
    return statusIfHere(entry, pool)?.copies === 0;
  };
  return (
    pool.entries.some((it) => it.kind === 'text' && isOnlyHere(it)) || pool.files.some(isOnlyHere)
  );
}
