// Moves texts that were typed before their conversation was available into the drafts and the outbox.

import type { Id, PoolView } from '@rockpool/client-core';
import { useEffect, useLayoutEffect } from 'react';
import { useView } from '../../platform/services.ts';
import { useObservable } from '../../ui/observable.ts';
import { poolTraits } from '../traits.ts';
import { audienceWithoutQuestion } from './choose-audience.ts';
import { type EarlyText, earlyTarget, earlyTexts, storeEarlyTexts } from './early-texts.ts';
import { acquirePageLock, watchOtherPages } from './ended-pages.ts';
import type { Sender } from './use-outbox.ts';
import { tagsIn } from './use-sending.ts';

export function useEarlyTexts(pools: readonly PoolView[], sender: Sender): void {
  const userId = useView().me?.userId;
  useObservable(earlyTexts);
  useObservable(earlyTarget);
  useEffect(() => {
    const add = (orphaned: readonly EarlyText[]) =>
      earlyTexts.set([...orphaned, ...earlyTexts.get()]);
    return watchOtherPages(() => void storeEarlyTexts().takeOver(acquirePageLock, add));
  }, []);
  // A layout effect, so that the text is in the real message field before the next keystroke arrives there.
  useLayoutEffect(() => passOnEarlyTexts(userId, pools, sender));
}

export function passOnEarlyTexts(
  userId: Id | undefined,
  pools: readonly PoolView[],
  { outbox, draftOf }: Sender,
): void {
  for (const early of earlyTexts.get()) {
    const { target, text, sendId } = early;
    const pool = pools.find((it) => it.id === target || poolTraits(it).partnerId === target);
    const isTyped = sendId === undefined && target === earlyTarget.get();
    if (pool === undefined || early.userId !== userId || isTyped) continue;
    const { text: stored, tagged } = draftOf(pool.id);
    // Replace the draft only if no other tab has changed it meanwhile. Otherwise both texts are kept.
    if (stored === early.draft) draftOf(pool.id).write(sendId ? '' : text);
    const draft = draftOf(pool.id);
    // If the person would have to confirm the audience, the text is not sent but becomes a draft, and the notice above
    // the field warns them.
    const to = sendId && audienceWithoutQuestion({ pool, draft, way: 'apart' });
    if (to) void outbox.sendText(to, { text }, { sendId, ...tagsIn(text, pool, to, tagged) });
    else if (sendId || stored !== early.draft)
      draft.write([draft.text, text].filter(Boolean).join('\n'));
    earlyTexts.set(earlyTexts.get().filter((it) => it !== early));
  }
}
