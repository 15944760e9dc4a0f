import type { Id, PoolView, Rockpool } from '@rockpool/client-core';
import { useEffect, useMemo, useReducer, useState } from 'react';
import { pageStorage } from '../../platform/adapters/borrowed-computer.ts';
import { browserClock } from '../../platform/adapters/clock.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Observable, useObservable } from '../../ui/observable.ts';
import { useLeaveGuard } from '../../ui/use-leave-guard.ts';
import { usePageVisible } from '../../ui/use-screen.ts';
import { poolTraits } from '../traits.ts';
import { type Draft, Drafts, moveDraft } from './draft.ts';
import { DraftSharing } from './draft-sharing.ts';

/** Kept outside React, so that attached files survive while another tab has exclusive use of the app. */
let draftsOfTab: Drafts | undefined;

const changes = new Observable(0);

/** The draft as it is now. While the person types, only the caller is drawn again, so all others may hold an earlier text. */
export function useTyped(draft: Draft): Draft {
  useObservable(changes);
  return draft.to(draft.whisperTo);
}

function poolOf(rockpool: Rockpool, poolId: Id): PoolView | undefined {
  const { pools, ownPool } = rockpool.view();
  return [ownPool, ...pools].find((pool) => pool?.id === poolId);
}

/** The drafts of all pools, in step with the person's other devices. `seenId`: the pool that the person sees. */
export function useDrafts(
  pools: readonly PoolView[],
  seenId: Id | undefined,
): (poolId: Id) => Draft {
  const { rockpool } = useServices();
  const { userId = '', leftPoolIds } = useView().me ?? {};
  const [, redraw] = useReducer((count: number) => count + 1, 0);
  const [drafts] = useState(() => {
    draftsOfTab ??= new Drafts(pageStorage(), (poolId) => poolOf(rockpool, poolId)?.entries ?? []);
    return draftsOfTab;
  });
  useLeaveGuard(drafts.hasUnsavedContent);

  const sharing = useMemo(
    () =>
      new DraftSharing({
        userId,
        storage: pageStorage(),
        clock: browserClock,
        textOf: (poolId) => drafts.of(userId, poolId, redraw).to(undefined).text,
        replaceText: (poolId, text) => {
          const draft = drafts.of(userId, poolId, redraw).to(undefined);
          draft.write(text);
          draft.reply(poolOf(rockpool, poolId)?.draftReplyTo);
        },
        share: (poolId, text) =>
          rockpool
            .shareDraft(poolId, text, drafts.of(userId, poolId, redraw).to(undefined).replyTo)
            .then(
              ({ ok }) => ok,
              () => false,
            ),
      }),
    [rockpool, drafts, userId],
  );
  // Tabs have the same stored drafts. A hidden one may see the engine late, and must not put an older text back.
  const isVisible = usePageVisible();
  useEffect(() => {
    drafts.dropSent(userId, (poolId, whisperTo) => {
      if (whisperTo === undefined) sharing.onDropped(poolId);
      redraw();
    });
    if (isVisible) for (const { id, draft = '' } of pools) sharing.onShared(id, draft);
  }, [drafts, userId, sharing, pools, isVisible]);
  // If both people have started a private chat, one's pool is replaced, perhaps while they write in it.
  useEffect(() => {
    for (const pool of pools) {
      const replaced = poolTraits(pool).replaces?.map((it) => drafts.of(userId, it, redraw)) ?? [];
      for (const from of replaced.filter((it) => it.text || it.files.length + it.folders.length))
        moveDraft(from, () => drafts.of(userId, pool.id, redraw));
    }
  }, [drafts, userId, pools]);
  // After the effect above, because the pool that a chat replaces is left.
  useEffect(() => {
    if (leftPoolIds !== undefined) drafts.erase(userId, leftPoolIds);
  }, [drafts, userId, leftPoolIds]);
  useEffect(() => {
    addEventListener('storage', redraw);
    return () => removeEventListener('storage', redraw);
  }, []);
  useEffect(() => (seenId === undefined ? undefined : () => sharing.flush()), [sharing, seenId]);

  /** What the page shows of drafts outside of the composer. Typing redraws the page only if this changes. */
  const outline = () =>
    `${drafts.hasUnsavedContent} ${seenId && drafts.of(userId, seenId, redraw).whisperTo}`;
  const drawn = outline();
  return (poolId) =>
    drafts.of(userId, poolId, (isSharedTextChanged) => {
      if (isSharedTextChanged) {
        sharing.onEdited(poolId);
        // A whisper has a draft of its own, whose changes never come here.
        rockpool.setTyping(poolId, drafts.of(userId, poolId, redraw).to(undefined).text !== '');
      }
      changes.set(changes.get() + 1);
      if (poolId !== seenId || outline() !== drawn) redraw();
    });
}
