// Messages and files that were sent from this page but are not stored on this device yet. They stay when
// another pool is opened. Closing the page needs confirmation, also for items that failed.

import type { ActionError, Id, SendOptions } from '@rockpool/client-core';
import { useState } from 'react';
import { useServices } from '../../platform/services.ts';
import { failedUnexpectedly } from '../../ui/own-error.ts';
import { useLeaveGuard } from '../../ui/use-leave-guard.ts';
import { useWakeLock } from '../../ui/use-wake-lock.ts';
import { ChosenFolder } from './chosen-folder.ts';
import { type Attachment, offerAttachment } from './offer-attachment.ts';

interface Item {
  readonly id: number;
  readonly poolId: Id;
  readonly options?: SendOptions | undefined;
  /** Set if sending failed. */
  readonly error?: ActionError;
}

export interface OutgoingText extends Item {
  readonly kind: 'text';
  readonly text: string;
}

/** A file or folder that is being read, hashed and copied, so that others can download it. */
export interface OutgoingFile extends Item {
  readonly kind: 'file';
  readonly file: Attachment;
  /** From 0 to 1. */
  readonly shareRead: number;
}

export type Outgoing = OutgoingText | OutgoingFile;

export interface Outbox {
  readonly items: readonly Outgoing[];
  sendText(poolId: Id, text: string, options?: SendOptions): void;
  sendFiles(
    poolId: Id,
    files: readonly Attachment[],
    options?: Omit<SendOptions, 'mentions'>,
  ): void;
  /** Retries a failed item. */
  retry(item: Outgoing): void;
  /** Cancels a file that is being read, or removes a failed item. */
  drop(item: Outgoing): void;
}

export function isBeingPrepared({ kind, error }: Outgoing): boolean {
  return kind === 'file' && error === undefined;
}

let lastId = 0;

export function useOutbox(): Outbox {
  const { rockpool } = useServices();
  const [items, setItems] = useState<readonly Outgoing[]>([]);
  const [dropped] = useState(() => new Set<number>());
  // Read files one after another, so that the first ones are available early.
  const [queue] = useState(() => ({ last: Promise.resolve() }));
  useLeaveGuard(items.length > 0);
  useWakeLock(items.some(isBeingPrepared));

  const update = (id: number, change: Partial<OutgoingFile>) => {
    setItems((before) =>
      before.map((item) => (item.id === id ? ({ ...item, ...change } as Outgoing) : item)),
    );
  };
  const remove = (id: number) => setItems((before) => before.filter((item) => item.id !== id));

  const sendText = async (item: OutgoingText) => {
    const sent = await rockpool
      .sendText(item.poolId, item.text, item.options)
      .catch(failedUnexpectedly);
    if (sent.ok) remove(item.id);
    else update(item.id, { error: sent.error });
  };

  const sendFile = async (item: OutgoingFile) => {
    if (dropped.has(item.id)) return;
    const offered = await offerAttachment(item.file, {
      offer: (source) => rockpool.offerFile(item.poolId, source, item.options),
      isCancelled: () => dropped.has(item.id),
      onRead: (bytes, size) => update(item.id, { shareRead: bytes / size }),
    }).catch(failedUnexpectedly);
    if (offered === undefined) return remove(item.id);
    // The person cancelled it after its last read.
    if (offered.ok && dropped.has(item.id))
      void rockpool.retract(item.poolId, offered.value.entryId);
    if (offered.ok || dropped.has(item.id)) remove(item.id);
    else update(item.id, { error: offered.error });
  };

  const send = (item: Outgoing) => {
    setItems((before) => [...before.filter(({ id }) => id !== item.id), item]);
    if (item.kind === 'text') void sendText(item);
    else queue.last = queue.last.then(() => sendFile(item));
  };

  return {
    items,
    sendText: (poolId, text, options) =>
      send({ id: ++lastId, kind: 'text', poolId, text, options }),
    sendFiles: (poolId, files, options) => {
      for (const file of files)
        send({ id: ++lastId, kind: 'file', poolId, file, options, shareRead: 0 });
    },
    retry: ({ error: _error, ...item }) => send(item as Outgoing),
    drop: (item) => {
      if (item.kind === 'file' && item.file instanceof ChosenFolder) item.file.cancel();
      dropped.add(item.id);
      remove(item.id);
    },
  };
}
