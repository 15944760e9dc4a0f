// Messages and files that were sent from this page but are not stored on this device yet. They stay when
// another pool is opened. Closing the page needs confirmation, also for items that failed.

import type { ActionError, AlbumPlace, Id, Rockpool, SendOptions } from '@rockpool/client-core';
import { useEffect, useState } from 'react';
import { useServices } from '../../platform/services.ts';
import { Held, useHeld } from '../../ui/held.ts';
import { failedUnexpectedly } from '../../ui/own-error.ts';
import { useLeaveGuard } from '../../ui/use-leave-guard.ts';
import { useWakeLock } from '../../ui/use-wake-lock.ts';
import { recordedVoices } from '../pictures/preview-kind.ts';
import { albumPlaces } from './album-places.ts';
import { ChosenFolder } from './chosen-folder.ts';
import type { Draft } from './draft.ts';
import { type Attachment, offerAttachment, prepared } from './offer-attachment.ts';

interface OutgoingItem {
  readonly id: number;
  readonly poolId: Id;
  readonly options?: SendOptions | undefined;
  /** Set if sending failed. */
  readonly error?: ActionError;
}

export interface OutgoingText extends OutgoingItem {
  readonly kind: 'text';
  readonly text: string;
}

/** A file or folder that is being read, hashed and copied, so that others can download it. */
export interface OutgoingFile extends OutgoingItem {
  readonly kind: 'file';
  readonly file: Attachment;
  /** From 0 to 1. */
  readonly shareRead: number;
  readonly batch: Batch;
  /** It names the caption once that is stored. */
  readonly album?: AlbumPlace | undefined;
}

interface BatchOptions {
  /** What `sendText` has returned for the text that goes with the files. */
  readonly caption?: Promise<Id | undefined> | undefined;
  /** Photos are sent smaller. */
  readonly isSmaller?: boolean;
}

/** What the files that were sent together share. */
export interface Batch extends BatchOptions {
  readonly count: number;
}

export type Outgoing = OutgoingText | OutgoingFile;

export interface Outbox {
  readonly items: readonly Outgoing[];
  /** Resolves with the id of the new entry, or undefined if that failed. */
  sendText(poolId: Id, text: string, options?: SendOptions): Promise<Id | undefined>;
  sendFiles(
    poolId: Id,
    files: readonly Attachment[],
    options?: Omit<SendOptions, 'mentions'>,
    batch?: BatchOptions,
  ): void;
  /** Retries a failed item. */
  retry(item: Outgoing): void;
  /** Cancels a file that is being read, or removes a failed item. */
  drop(item: Outgoing): void;
}

export function isBeingPrepared({ kind, error }: Outgoing): boolean {
  return kind === 'file' && error === undefined;
}

export function isRecorded(item: Outgoing): boolean {
  return item.kind === 'file' && item.file instanceof File && recordedVoices.has(item.file);
}

type Prepared = ReturnType<typeof prepared>;

let lastId = 0;

/** The ids of the albums, and of their captions, of which a file has not been sent yet. */
export const unfinishedAlbums = new Held<readonly Id[]>([]);

export class SendQueue {
  readonly items = new Held<readonly Outgoing[]>([]);
  readonly #rockpool: Pick<Rockpool, 'sendText' | 'offerFile' | 'retract'>;
  readonly #dropped = new Set<number>();
  /** Files are read one after another, so that the first ones are available early. They also wait for earlier texts. */
  #lastFile: Promise<unknown> = Promise.resolve();
  #lastText: Promise<unknown> | undefined;
  /** Photos are drawn while earlier ones are stored. Only two at a time, because each needs much memory for a moment. */
  readonly #drawing: (Prepared | undefined)[] = [undefined, undefined];

  constructor(rockpool: Pick<Rockpool, 'sendText' | 'offerFile' | 'retract'>) {
    this.#rockpool = rockpool;
    this.items.subscribe(() => {
      const albums = this.items.get().flatMap((it) => (it.kind === 'file' && it.album) || []);
      const ids = [...new Set(albums.flatMap(({ id, captionId = id }) => [id, captionId]))];
      if (ids.join() !== unfinishedAlbums.get().join()) unfinishedAlbums.set(ids);
    });
  }

  /** Returns the actions together with the items as they are now. */
  outbox(): Outbox {
    return {
      items: this.items.get(),
      sendText: (poolId, text, options) =>
        this.#send({ id: ++lastId, kind: 'text', poolId, text, options }),
      sendFiles: (poolId, files, options, batchOptions) => {
        const batch = { ...batchOptions, count: files.length };
        for (const { file, album } of albumPlaces(files))
          void this.#send({
            id: ++lastId,
            kind: 'file',
            poolId,
            file,
            options,
            shareRead: 0,
            batch,
            album,
          });
      },
      retry: ({ error: _error, ...item }) => void this.#send(item as Outgoing),
      drop: (item) => {
        if (item.kind === 'file' && item.file instanceof ChosenFolder) item.file.cancel();
        this.#dropped.add(item.id);
        this.#remove(item.id);
      },
    };
  }

  async #send(item: Outgoing): Promise<Id | undefined> {
    this.items.set([...this.items.get().filter(({ id }) => id !== item.id), item]);
    if (item.kind === 'text') {
      const text = this.#sendText(item);
      this.#lastText = text;
      this.#lastFile = this.#lastFile.then(() => text);
      return text;
    }
    const { id, album, batch } = item;
    void batch.caption?.then(
      (captionId) => album && captionId && this.#update(id, { album: { ...album, captionId } }),
    );
    if (isRecorded(item)) {
      // A voice message is part of the talk, so it does not wait for other files.
      await this.#lastText;
      await this.#sendFile(item, prepared(item.file));
    } else {
      const ready = this.#prepare(item, this.#drawing.shift());
      this.#drawing.push(ready);
      this.#lastFile = this.#lastFile.then(() => this.#sendFile(item, ready));
    }
    return undefined;
  }

  async #prepare({ id, file, batch }: OutgoingFile, turn: Prepared | undefined): Prepared {
    await turn;
    return this.#dropped.has(id) ? { file } : prepared(file, batch.isSmaller);
  }

  async #sendText({ id, poolId, text, options }: OutgoingText): Promise<Id | undefined> {
    const sent = await this.#rockpool.sendText(poolId, text, options).catch(failedUnexpectedly);
    if (sent.ok) this.#remove(id);
    else this.#update(id, { error: sent.error });
    return sent.ok ? sent.value.entryId : undefined;
  }

  async #sendFile(
    { id, poolId, options, batch, ...item }: OutgoingFile,
    ready: Prepared,
  ): Promise<void> {
    const isCancelled = () => this.#dropped.has(id);
    const { file, preview } = await ready;
    if (isCancelled()) return;
    const captionId = await batch.caption;
    const album = item.album && { ...item.album, ...(captionId && { captionId }) };
    const shown = { ...(preview && { preview }), ...(album && { album }) };
    const offered = await offerAttachment(file, {
      offer: (source) => this.#rockpool.offerFile(poolId, source, { ...options, ...shown }),
      isCancelled,
      onRead: (bytes, size) => this.#update(id, { shareRead: bytes / size }),
    }).catch(failedUnexpectedly);
    // The person has cancelled the file after its last piece was read.
    if (offered?.ok && isCancelled()) void this.#rockpool.retract(poolId, offered.value.entryId);
    if (offered === undefined || offered.ok || isCancelled()) this.#remove(id);
    else this.#update(id, { error: offered.error });
  }

  #update(id: number, change: Partial<OutgoingFile>): void {
    this.items.set(
      this.items.get().map((it) => (it.id === id ? ({ ...it, ...change } as Outgoing) : it)),
    );
  }

  #remove(id: number): void {
    this.items.set(this.items.get().filter((item) => item.id !== id));
  }
}

export function useOutbox(): Outbox {
  const { rockpool } = useServices();
  const [queue] = useState(() => new SendQueue(rockpool));
  const items = useHeld(queue.items);
  useLeaveGuard(items.length > 0);
  useWakeLock(items.some(isBeingPrepared));
  return queue.outbox();
}

/**
 * Texts that are not stored when the page closes become drafts again. A text may then be both a message and a
 * draft, but none is lost.
 */
export function useKeepUnsent(items: readonly Outgoing[], draftOf: (poolId: Id) => Draft): void {
  useEffect(() => {
    const keep = () => keepUnsent(items, draftOf);
    window.addEventListener('pagehide', keep);
    return () => window.removeEventListener('pagehide', keep);
  });
}

export function keepUnsent(items: readonly Outgoing[], draftOf: (poolId: Id) => Draft): void {
  for (const item of items.toReversed()) {
    if (item.kind !== 'text') continue;
    const draft = draftOf(item.poolId).to(item.options?.whisperTo);
    if (item.options?.replyTo !== undefined) draft.reply(item.options.replyTo);
    draft.write(draft.text === '' ? item.text : `${item.text}\n${draft.text}`);
  }
}
