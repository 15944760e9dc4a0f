// Messages and files that were sent from this page but are not in their pool yet. They stay when another pool is opened,
// and the next page takes over what this one leaves.

import type { ActionError, AlbumPlace, Id, Rockpool, SendOptions } from '@rockpool/client-core';
import { useEffect, useEffectEvent, useState } from 'react';
import { keepIfPossible, keysIn, pageStorage } from '../../platform/adapters/borrowed-computer.ts';
import { notePreparing } from '../../platform/adapters/unsent.ts';
import { logged } from '../../platform/log.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Held, useHeld } from '../../ui/held.ts';
import { failedUnexpectedly, ownError } from '../../ui/own-error.ts';
import { useLeaveGuard } from '../../ui/use-leave-guard.ts';
import { useWakeLock } from '../../ui/use-wake-lock.ts';
import { recordedVoices } from '../pictures/preview-kind.ts';
import { albumPlaces } from './album-places.ts';
import { ChosenFolder } from './chosen-folder.ts';
import type { Draft } from './draft.ts';
import { PAGE_ID, takePlaceOf } from './ended-pages.ts';
import { KeptFiles, type LeftFile } from './kept-files.ts';
import {
  type Attachment,
  isShrinkableVideo,
  offerAttachment,
  type Prepared,
  prepared,
} from './offer-attachment.ts';
import { t } from './texts.ts';

/** With `FILE_CHANGED`, the list offers to choose the file again. */
const LOST = {
  file: ownError(t, 'interrupted', 'FILE_CHANGED'),
  folder: Object.assign(ownError(t, 'interrupted'), { isFinal: true } as const),
};

export const LEFT_RECORDING = ownError(t, 'leftRecording');
/** Items with these errors are listed again by the next page. */
const LASTING: readonly unknown[] = [LOST.file, LOST.folder, LEFT_RECORDING];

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
  /** That of its draft. */
  readonly afterMs?: number | undefined;
}

/** A file or folder that is being read, hashed and copied, so that others can download it. */
export interface OutgoingFile extends OutgoingItem {
  readonly kind: 'file';
  readonly file: Attachment;
  /** From 0 to 1. */
  readonly shareRead: number;
  /** From 0 to 1, while a video is made smaller. */
  readonly shareShrunk?: number | undefined;
  readonly batch: Batch;
  /** It names the caption once that is stored. */
  readonly album?: AlbumPlace | undefined;
  /** Its key among the kept files. */
  readonly key?: string;
  readonly sentMs?: number;
  /** It is prepared only after this, because copying is more urgent. */
  readonly kept?: Promise<void> | undefined;
  /** It has yet to be made smaller. */
  readonly isSmaller?: boolean | undefined;
  /** When it was sent in an earlier page, which may have ended just after its offer. */
  readonly onceSinceMs?: number;
}

interface BatchOptions {
  /** What `sendText` has returned for the text that goes with the files. */
  readonly caption?: Promise<Id | undefined> | undefined;
  /** Photos and videos are sent smaller. */
  readonly isSmaller?: boolean | undefined;
}

/** What the files that were sent together share. */
export interface Batch extends BatchOptions {
  readonly count: number;
}

export type Outgoing = OutgoingText | OutgoingFile;

export interface Outbox {
  readonly items: readonly Outgoing[];
  /** Resolves with the id of the new entry, or undefined if that failed. */
  sendText(
    poolId: Id,
    text: string,
    options?: SendOptions,
    afterMs?: number,
  ): Promise<Id | undefined>;
  /** Copies and prepares the files that are in the composer now, in place of those of the last call. Sends nothing. */
  setAttached(poolId: Id, files: readonly File[], isSmaller?: boolean): void;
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

export function isLost(item: Outgoing): boolean {
  return item.error === LOST.file;
}

let lastId = 0;

/** The ids of the albums, and of their captions, of which a file has not been sent yet. Lost files will never join them. */
export const unfinishedAlbums = new Held<readonly Id[]>([]);

export class SendQueue {
  readonly items = new Held<readonly Outgoing[]>([]);
  readonly #rockpool: Pick<Rockpool, 'sendText' | 'offerFile' | 'retract'>;
  readonly #kept: KeptFiles | undefined;
  readonly #dropped = new Set<number>();
  /** Files are read one after another, so that the first ones are available early. They also wait for earlier texts. */
  #lastFile: Promise<unknown> = Promise.resolve();
  #lastText: Promise<unknown> | undefined;
  /** A photo is drawn while the one before it is offered. Drawing further ahead would delay those that are ready. */
  readonly #lastTwoFiles: (Promise<unknown> | undefined)[] = [undefined, undefined];
  #attachedChanges = 0;

  constructor(rockpool: Pick<Rockpool, 'sendText' | 'offerFile' | 'retract'>, kept?: KeptFiles) {
    this.#rockpool = rockpool;
    this.#kept = kept;
    this.items.subscribe(() => {
      notePreparing(this.items.get().some(isBeingPrepared));
      const coming = this.items.get().filter((it) => !isLost(it));
      const albums = coming.flatMap((it) => (it.kind === 'file' && it.album) || []);
      const ids = [...new Set(albums.flatMap(({ id, captionId = id }) => [id, captionId]))];
      if (ids.join() !== unfinishedAlbums.get().join()) unfinishedAlbums.set(ids);
    });
  }

  /** Returns the actions together with the items as they are now. */
  outbox(): Outbox {
    return {
      items: this.items.get(),
      sendText: (poolId, text, options, afterMs) =>
        this.#send({ id: ++lastId, kind: 'text', poolId, text, options, afterMs }),
      setAttached: this.#setAttached,
      sendFiles: (poolId, files, options, batchOptions) => {
        const sentMs = Date.now();
        const placed = albumPlaces(files).map((place, index) => ({
          ...{ ...place, poolId, options, sentMs, index, isSmaller: batchOptions?.isSmaller },
          key: this.#kept?.takeKey(poolId, place.file, sentMs) ?? '',
        }));
        const first = Promise.withResolvers<void>();
        const all = this.#kept?.keep(placed, batchOptions?.caption, first.resolve);
        const batch = { ...batchOptions, count: files.length };
        for (const file of placed) {
          // The first offer tells the recipients of the whole album, so it waits only for its own copy.
          const kept = file.index === 0 ? Promise.race([first.promise, all]) : all;
          void this.#send({ ...file, id: ++lastId, kind: 'file', shareRead: 0, batch, kept });
        }
      },
      retry: ({ error: _error, ...item }) => void this.#send(item as Outgoing),
      drop: (item) => {
        if (item.kind === 'file' && item.file instanceof ChosenFolder) item.file.cancel();
        this.#dropped.add(item.id);
        this.#remove(item.id);
      },
    };
  }

  readonly #setAttached: Outbox['setAttached'] = async (poolId, files, isSmaller) => {
    const change = ++this.#attachedChanges;
    const kept = this.#kept?.keepAttached(poolId, files);
    for (const { file } of albumPlaces(files)) {
      if (change !== this.#attachedChanges) return;
      // Only the first is drawn while the copies are made.
      await Promise.all([prepared(file, isSmaller), kept]);
    }
  };

  /** Sends the files that other pages have left, or names them. `ended` resolves once such a page has ended. */
  async resume(ended: (pageId: string) => Promise<void>): Promise<void> {
    const kept = this.#kept;
    if (kept === undefined) return;
    let turn = Promise.resolve();
    const resumeOne = async (pageId: string) => {
      await ended(pageId);
      turn = turn.then(async () => this.#sendLeft(await kept.leftBy(pageId)));
      await turn;
    };
    await Promise.all((await kept.otherPages()).map(resumeOne));
  }

  #sendLeft(left: readonly LeftFile[]): void {
    for (const [onceSinceMs, files] of Map.groupBy(left, ({ sentMs }) => sentMs)) {
      const batch = { count: files.length, isSmaller: files.some((it) => it.isSmaller) };
      for (const { lost, isDraft, ...file } of files) {
        const item = {
          ...file,
          id: ++lastId,
          kind: 'file',
          shareRead: 0,
          batch,
          onceSinceMs,
        } as const;
        const error = lost ? LOST[lost] : isDraft && LEFT_RECORDING;
        if (error) this.items.set([...this.items.get(), { ...item, error }]);
        else void this.#send(item);
      }
    }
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
      await Promise.all([this.#lastText, item.kept]);
      await this.#sendFile(item, prepared(item.file));
    } else {
      const ready = this.#prepare(item, this.#lastTwoFiles.shift());
      this.#lastFile = this.#lastFile.then(() => this.#sendFile(item, ready));
      this.#lastTwoFiles.push(this.#lastFile);
    }
    return undefined;
  }

  async #prepare({ id, file, batch, kept }: OutgoingFile, turn?: Promise<unknown>): Prepared {
    await Promise.all([turn, kept]);
    return this.#dropped.has(id) ? { file } : prepared(file, batch.isSmaller);
  }

  async #sendText({ id, poolId, text, options }: OutgoingText): Promise<Id | undefined> {
    const sent = await this.#rockpool.sendText(poolId, text, options).catch(failedUnexpectedly);
    if (sent.ok) this.#remove(id);
    else this.#update(id, { error: sent.error });
    return sent.ok ? sent.value.entryId : undefined;
  }

  /** Resolves with the same video if it cannot be made smaller. */
  async #shrink({ id, key = '', sentMs = 0, ...item }: OutgoingFile, video: File): Promise<File> {
    const shrink = async () =>
      (await import('./smaller-video.ts')).smallerVideo(video, {
        isCancelled: () => this.#dropped.has(id),
        onProgress: (shareShrunk) => this.#update(id, { shareShrunk }),
      });
    const smaller = await shrink().catch(logged('A video was not made smaller.'));
    await this.#kept?.settle({ ...item, key, sentMs, file: video }, smaller);
    const file = smaller ?? video;
    this.#update(id, { file, isSmaller: false, shareShrunk: undefined });
    return file;
  }

  async #sendFile(item: OutgoingFile, ready: Prepared): Promise<void> {
    const { id, poolId, options, batch, onceSinceMs } = item;
    const isCancelled = () => this.#dropped.has(id);
    const { file: drawn, preview } = await ready;
    if (isCancelled()) return;
    const captionId = await batch.caption;
    const album = item.album && { ...item.album, ...(captionId && { captionId }) };
    const shrinks = item.isSmaller && isShrinkableVideo(drawn);
    const file = shrinks ? await this.#shrink({ ...item, album }, drawn) : drawn;
    if (isCancelled()) return;
    const shown = { ...(preview && { preview }), ...(album && { album }) };
    const offered = await offerAttachment(file, {
      offer: (source) =>
        this.#rockpool.offerFile(poolId, source, {
          ...options,
          ...shown,
          ...(onceSinceMs && { onceSinceMs }),
        }),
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
    const item = this.items.get().find((it) => it.id === id);
    if (item?.kind === 'file' && item.key) this.#kept?.forget({ ...item, key: item.key });
    this.items.set(this.items.get().filter((item) => item.id !== id));
  }
}

/** A borrowed computer stores nothing, and in a window only the agent has the contents. */
export function useKeptFiles(): KeptFiles | undefined {
  const { rockpool, isBorrowed, askAgent } = useServices();
  return useState(() => (isBorrowed || askAgent ? undefined : new KeptFiles(rockpool, PAGE_ID)))[0];
}

/** By user. Kept outside React, because a queue goes on after another tab has had exclusive use of the app. */
const queuesOfTab = new Map<Id | undefined, SendQueue>();

export function useOutbox(): Outbox {
  const { rockpool } = useServices();
  const kept = useKeptFiles();
  const [queue] = useState(() => {
    const userId = rockpool.view().me?.userId;
    const held = queuesOfTab.get(userId) ?? new SendQueue(rockpool, kept);
    queuesOfTab.set(userId, held);
    return held;
  });
  useEffect(() => {
    void takePlaceOf(PAGE_ID);
    void queue.resume(takePlaceOf);
  }, [queue]);
  const items = useHeld(queue.items);
  useLeaveGuard(items.some(({ error }) => !LASTING.includes(error)));
  useWakeLock(items.some(isBeingPrepared));
  return queue.outbox();
}

/**
 * Texts that are not stored when a page ends become drafts again. They are noted all the time, because phones end
 * a page without an event.
 */
export function useKeepUnsent(items: readonly Outgoing[], draftOf: (poolId: Id) => Draft): void {
  const prefix = `rockpool-unsent/${useView().me?.userId}/`;
  const texts = items.flatMap((it) => (it.kind === 'text' ? { ...it, error: undefined } : []));
  const noted = texts.length === 0 ? '' : JSON.stringify(texts);
  useEffect(() => {
    if (noted === '') pageStorage().removeItem(prefix + PAGE_ID);
    else keepIfPossible(prefix + PAGE_ID, noted);
  }, [prefix, noted]);
  const restore = useEffectEvent((key: string) => {
    keepUnsent(JSON.parse(pageStorage().getItem(key) ?? '[]'), draftOf);
    pageStorage().removeItem(key);
  });
  useEffect(() => {
    for (const key of keysIn(pageStorage())) {
      if (!key.startsWith(prefix) || key === prefix + PAGE_ID) continue;
      takePlaceOf(key.slice(prefix.length))
        .then(() => restore(key))
        .catch(logged('An unsent text was not restored.'));
    }
  }, [prefix]);
}

export function keepUnsent(items: readonly Outgoing[], draftOf: (poolId: Id) => Draft): void {
  for (const item of items.toReversed()) {
    if (item.kind !== 'text') continue;
    const draft = draftOf(item.poolId).to(item.options?.whisperTo);
    draft.putBack(item.text, item.afterMs, item.options?.replyTo);
  }
}
