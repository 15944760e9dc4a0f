// Creates the page's single `SendQueue`, and gives every screen access to it.

import type { Id, PoolView } from '@rockpool/client-core';
import { createContext, useContext, useEffect, useState } from 'react';
import { useServices, useView } from '../../platform/services.ts';
import { useObservable } from '../../ui/observable.ts';
import { useLeaveGuard } from '../../ui/use-leave-guard.ts';
import { useWakeLock } from '../../ui/use-wake-lock.ts';
import { poolTraits } from '../traits.ts';
import { withAudience } from './choose-audience.ts';
import type { Draft } from './draft.ts';
import { acquirePageLock, PAGE_ID, watchOtherPages } from './ended-pages.ts';
import { KeptFiles } from './kept-files.ts';
import { isBeingPrepared, isLasting, type Outbox, SendQueue } from './outbox.ts';
import { type TextContent, unsentTexts } from './unsent-texts.ts';

/** The queues by user id. They live outside React, because the app unmounts while another tab has exclusive use. */
const queuesOfTab = new Map<Id | undefined, SendQueue>();

export function useOutbox(): Outbox {
  const { rockpool, isBorrowed, askAgent } = useServices();
  const { me, pools } = useView();
  const [queue] = useState(() => {
    const userId = me?.userId;
    // No file copies are kept on a borrowed computer, which stores nothing, or in the desktop window, where only the
    // agent has the contents.
    const kept = isBorrowed || askAgent ? undefined : new KeptFiles(rockpool, PAGE_ID, userId);
    const held =
      queuesOfTab.get(userId) ?? new SendQueue(rockpool, kept, unsentTexts(userId, PAGE_ID));
    queuesOfTab.set(userId, held);
    return held;
  });
  useEffect(() => {
    void acquirePageLock(PAGE_ID);
    return watchOtherPages(() => void queue.resume(acquirePageLock));
  }, [queue]);
  const items = useObservable(queue.items);
  // A failed text would be listed nowhere once its pool is gone. Retry it if another pool has replaced that pool, as
  // with a duplicate private chat, and drop it if the person has left.
  useEffect(() => {
    for (const item of items) {
      if (item.kind !== 'text' || item.error === undefined) continue;
      const successor = pools.find((it) => poolTraits(it).replaces?.includes(item.poolId));
      if (successor) queue.outbox().retry({ ...item, poolId: successor.id });
      else if (me?.leftPoolIds?.includes(item.poolId)) queue.outbox().drop(item);
    }
  }, [queue, items, pools, me]);
  useLeaveGuard(!items.every(isLasting));
  useWakeLock(items.some(isBeingPrepared));
  return queue.outbox();
}

export interface Sender {
  readonly outbox: Outbox;
  readonly draftOf: (poolId: Id) => Draft;
}

export const SenderContext = createContext<Sender | undefined>(undefined);

export function useSender(): Sender {
  const sender = useContext(SenderContext);
  if (sender === undefined) throw new Error('only the panes can send');
  return sender;
}

/** Returns the function that a form uses to send. That function calls `onSent` once the outbox has the message. */
export function useSendFromForm(pool: PoolView, way: 'apart' | 'public') {
  const { outbox, draftOf } = useSender();
  return (content: TextContent, onSent: () => void) =>
    withAudience({ pool, draft: draftOf(pool.id), way }, (to) => {
      void outbox.sendText(to, content);
      onSent();
    });
}
