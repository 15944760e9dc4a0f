// React hooks that give components the drafts and keep the drafts in sync with the engine.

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

/** Lives outside React, so that attached files survive when the app unmounts because another tab has exclusive use. */
let draftsOfTab: Drafts | undefined;

const changes = new Observable(0);

/**
 * Returns the latest state of the draft. Typing re-renders only the caller of this hook, so other components may have
 * an older text.
 */
export function useLatestDraft(draft: Draft): Draft {
  useObservable(changes);
  return draft.to(draft.whisperTo);
}

function poolOf(rockpool: Rockpool, poolId: Id): PoolView | undefined {
  const { pools, ownPool } = rockpool.view();
  return [ownPool, ...pools].find((pool) => pool?.id === poolId);
}

/**
 * Provides the drafts of all pools, in sync with the person's other devices. `seenId` is the pool that the person is
 * looking at.
 */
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
  // Only a visible tab applies the engine's drafts. All tabs share the stored drafts, and a hidden tab may get the
  // engine's updates late and would restore an older text.
  const isVisible = usePageVisible();
  useEffect(() => {
    drafts.dropSent(userId, (poolId, whisperTo) => {
      if (whisperTo === undefined) sharing.onDropped(poolId);
      redraw();
    });
    if (isVisible) for (const { id, draft = '' } of pools) sharing.onShared(id, draft);
  }, [drafts, userId, sharing, pools, isVisible]);
  // If both people have started the same private chat, one of the two pools is replaced, perhaps while its creator is
  // typing. The draft then moves to the remaining pool.
  useEffect(() => {
    for (const pool of pools) {
      const replaced = poolTraits(pool).replaces?.map((it) => drafts.of(userId, it, redraw)) ?? [];
      for (const from of replaced.filter((it) => it.text || it.files.length + it.folders.length))
        moveDraft(from, () => drafts.of(userId, pool.id, redraw));
    }
  }, [drafts, userId, pools]);
  // This must run after the effect above has moved the draft of a replaced pool, because that pool counts as left too.
  useEffect(() => {
    if (leftPoolIds !== undefined) drafts.erase(userId, leftPoolIds);
  }, [drafts, userId, leftPoolIds]);
  useEffect(() => {
    addEventListener('storage', redraw);
    return () => removeEventListener('storage', redraw);
  }, []);
  useEffect(() => (seenId === undefined ? undefined : () => sharing.flush()), [sharing, seenId]);

  /**
   * `outline` summarises the draft state that is used outside the composer. Typing re-renders the page only if this
   * summary changes.
   */
  const outline = () =>
    `${drafts.hasUnsavedContent} ${seenId && drafts.of(userId, seenId, redraw).whisperTo}`;
  const drawn = outline();
  return (poolId) =>
    drafts.of(userId, poolId, (isSharedTextChanged) => {
      if (isSharedTextChanged) {
        sharing.onEdited(poolId);
        // Typing a whisper sends no typing indicator, because changes to a whisper's draft never reach this branch.
        rockpool.setTyping(poolId, drafts.of(userId, poolId, redraw).to(undefined).text !== '');
      }
      changes.set(changes.get() + 1);
      if (poolId !== seenId || outline() !== drawn) redraw();
    });
}
