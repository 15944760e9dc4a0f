// Queues the messages and files that the person has sent but the engine has not stored yet. The items stay when another
// pool is opened. If this page closes, another tab or the next page load takes them over.

import { SerialQueue } from '@rockpool/async/serial-queue';
import {
  type ActionError,
  type ActionResult,
  type AlbumPlace,
  cleanLines,
  type Id,
  type Rockpool,
  type SendOptions,
} from '@rockpool/client-core';
import { setHasPreparingFiles } from '../../platform/adapters/unsent.ts';
import { logged } from '../../platform/log.ts';
import { Observable } from '../../ui/observable.ts';
import { failedUnexpectedly, pageError } from '../../ui/own-error.ts';
import { recordedVoices } from '../pictures/preview-kind.ts';
import { groupIntoAlbums } from './album-places.ts';
import { type Audience, optionsOf } from './audience.ts';
import { ChosenFolder } from './chosen-folder.ts';
import type { KeptFiles, KeptRecording, OrphanedFile } from './kept-files.ts';
import {
  type Attachment,
  isShrinkableVideo,
  offerAttachment,
  type Prepared,
  prepared,
} from './offer-attachment.ts';
import { sentSince } from './sent-since.ts';
import { t } from './texts.ts';
import type { PageList, TextContent, UnsentText } from './unsent-texts.ts';

/**
 * The errors for a file or folder that was lost, because its page closed before a copy was stored. The code
 * `FILE_CHANGED` makes `OutgoingList` offer to choose the file again.
 */
const LOST = {
  file: pageError(t, 'interrupted', 'FILE_CHANGED'),
  folder: Object.assign(pageError(t, 'interrupted'), { isFinal: true } as const),
};

export const ORPHANED_RECORDING = pageError(t, 'leftRecording');

interface OutgoingItem {
  readonly id: number;
  readonly poolId: Id;
  readonly options?: SendOptions | undefined;
  /** Set if sending failed. */
  readonly error?: ActionError;
}

export interface OutgoingText extends OutgoingItem, TextContent {
  readonly kind: 'text';
}

/** A file or folder that is being read, hashed and copied, so that others can download it. */
export interface OutgoingFile extends OutgoingItem {
  readonly kind: 'file';
  readonly file: Attachment;
  /** The fraction of the file that has been read, from 0 to 1. */
  readonly shareRead: number;
  /** The progress of shrinking a video, from 0 to 1. The field is set only during shrinking. */
  readonly shareShrunk?: number | undefined;
  readonly batch: Batch;
  /** The file's place in its album. `captionId` is added once the caption is stored. */
  readonly album?: AlbumPlace | undefined;
  /** The file's key in `KeptFiles`, which is also the `sendId` of its message. */
  readonly key?: string;
  readonly sentMs?: number;
  /** Resolves once a copy is stored that survives a reload. That is urgent, so shrinking and previews wait for it. */
  readonly kept?: Promise<void> | undefined;
  /** True if the file has yet to be shrunk. */
  readonly isSmaller?: boolean | undefined;
}

interface BatchOptions {
  /** Resolves to the entry id of the text that accompanies the files. */
  readonly caption?: Promise<Id | undefined> | undefined;
  /** If true, photos and videos are shrunk before they are sent. */
  readonly isSmaller?: boolean | undefined;
}

/** The data common to all files that were sent together. */
export interface Batch extends BatchOptions {
  readonly count: number;
}

export type Outgoing = OutgoingText | OutgoingFile;

type SentText = ActionResult<{ readonly entryId?: Id }> & { readonly item: OutgoingText };

export interface Outbox {
  readonly items: readonly Outgoing[];
  /** A text that cannot be sent stays in `items`. */
  sendText(
    to: Audience,
    content: TextContent,
    more?: Pick<SendOptions, 'mentions' | 'sendId'>,
  ): Promise<SentText>;
  /** Stores a recording while it grows. Returns undefined if this outbox does not store files. */
  keepRecording(to: Audience, file: File): KeptRecording | undefined;
  /** Copies and prepares the files that are in the composer, replacing the files of the previous call. Sends nothing. */
  setAttached(poolId: Id, files: readonly File[], isSmaller?: boolean): void;
  sendFiles(to: Audience, files: readonly Attachment[], batch?: BatchOptions): void;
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

/** Returns true if the item has failed and will be listed again unchanged after a reload. */
export function isLasting({ kind, error }: Outgoing): boolean {
  return (
    error !== undefined &&
    (kind === 'text' || [LOST.file, LOST.folder, ORPHANED_RECORDING].includes(error))
  );
}

type Engine = Pick<
  Rockpool,
  'sendText' | 'sendPoll' | 'sendEvent' | 'forward' | 'editText' | 'offerFile' | 'retract' | 'view'
>;

let lastId = 0;

/**
 * The ids of the albums that still have an unsent file, and the ids of their captions. A file that was lost when a page
 * closed does not count, because it will never join its album.
 */
export const unfinishedAlbums = new Observable<readonly Id[]>([]);

export class SendQueue {
  readonly items = new Observable<readonly Outgoing[]>([]);
  readonly #rockpool: Engine;
  readonly #texts: PageList<UnsentText> | undefined;
  readonly #kept: KeptFiles | undefined;
  readonly #dropped = new Set<number>();
  /** Files are read one after another, so that the first files are available early. A file also waits for earlier texts. */
  readonly #files = new SerialQueue();
  #lastText: Promise<unknown> | undefined;
  /** A photo is prepared while the previous one is being sent. Preparing further ahead would delay that sending. */
  readonly #lastTwoFiles: (Promise<unknown> | undefined)[] = [undefined, undefined];
  readonly #orphans = new SerialQueue();
  #attachedChanges = 0;

  constructor(rockpool: Engine, kept?: KeptFiles, texts?: PageList<UnsentText>) {
    this.#texts = texts;
    this.#rockpool = rockpool;
    this.#kept = kept;
    this.items.subscribe(() => {
      texts?.store(this.items.get().filter(({ kind }) => kind === 'text') as OutgoingText[]);
      setHasPreparingFiles(this.items.get().some(isBeingPrepared));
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
      sendText: (to, content, more) => {
        const options = { ...optionsOf(to), sendId: crypto.randomUUID(), ...more };
        return this.#queueText({
          ...content,
          id: ++lastId,
          kind: 'text',
          poolId: to.poolId,
          options,
        });
      },
      keepRecording: (to, file) => this.#kept?.keepRecording(to, file),
      setAttached: this.#setAttached,
      sendFiles: (to, files, batchOptions) => {
        const [{ poolId }, options] = [to, optionsOf(to)];
        const sentMs = Date.now();
        const placed = groupIntoAlbums(files).map((place, index) => ({
          ...{ ...place, poolId, options, sentMs, index, isSmaller: batchOptions?.isSmaller },
          key: this.#kept?.takeKey(poolId, place.file, sentMs) ?? '',
        }));
        const first = Promise.withResolvers<void>();
        const all = this.#kept?.keep(placed, batchOptions?.caption, first.resolve);
        const batch = { ...batchOptions, count: files.length };
        for (const file of placed) {
          // The first file's message announces the whole album, so it is sent as soon as its own copy is stored. The
          // other files wait for all copies.
          const kept = file.index === 0 ? Promise.race([first.promise, all]) : all;
          void this.#send({ ...file, id: ++lastId, kind: 'file', shareRead: 0, batch, kept });
        }
      },
      retry: ({ error, ...item }) => {
        if (item.kind === 'text') return void this.#queueText(item);
        // Store a recovered recording's metadata again, so that a reload knows that Send was pressed, and for whom.
        const kept =
          error === ORPHANED_RECORDING
            ? this.#kept?.keep([{ key: '', sentMs: 0, ...item }])
            : item.kept;
        void this.#send({ ...item, kept });
      },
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
    for (const { file } of groupIntoAlbums(files)) {
      if (change !== this.#attachedChanges) return;
      // Only the first file is prepared during the copying; the other files wait for the copies.
      await Promise.all([prepared(file, isSmaller), kept]);
    }
  };

  /** Sends the unsent items of closed pages, or lists them as failed. `ended` resolves once the given page has closed. */
  async resume(ended: (pageId: string) => Promise<void>): Promise<void> {
    await Promise.all([
      this.#texts?.takeOver(ended, (orphaned) => this.#sendOrphanedTexts(orphaned)),
      this.#resumeFiles(ended),
    ]);
  }

  #sendOrphanedTexts(orphaned: readonly UnsentText[]): void {
    for (const { afterMs, ...text } of orphaned) {
      if (afterMs !== undefined && this.#isSentSince(afterMs, text)) continue;
      const options = { sendId: crypto.randomUUID(), ...text.options };
      const item = { ...text, id: ++lastId, kind: 'text', options } as const;
      // A failed text is not sent again, because the person has seen "Not sent" and may no longer want to send it.
      if (item.error) this.#list(item);
      else void this.#queueText(item);
    }
  }

  #isSentSince(afterMs: number, { poolId, text, options }: UnsentText): boolean {
    const { pools, ownPool } = this.#rockpool.view();
    const { entries = [] } = [ownPool, ...pools].find((it) => it?.id === poolId) ?? {};
    return sentSince(entries, afterMs, options?.whisperTo).includes(cleanLines(text));
  }

  async #resumeFiles(ended: (pageId: string) => Promise<void>): Promise<void> {
    const kept = this.#kept;
    if (kept === undefined) return;
    const resumeOne = async (pageId: string) => {
      await ended(pageId);
      await this.#orphans.run(async () => this.#sendOrphanedFiles(await kept.orphanedBy(pageId)));
    };
    await Promise.all((await kept.otherPages()).map(resumeOne));
  }

  #sendOrphanedFiles(orphaned: readonly OrphanedFile[]): void {
    for (const files of Map.groupBy(orphaned, ({ sentMs }) => sentMs).values()) {
      const batch = { count: files.length, isSmaller: files.some((it) => it.isSmaller) };
      for (const { lost, isDraft, ...file } of files) {
        const item = { ...file, id: ++lastId, kind: 'file', shareRead: 0, batch } as const;
        const error = lost ? LOST[lost] : isDraft && ORPHANED_RECORDING;
        if (error) this.#list({ ...item, error });
        else void this.#send(item);
      }
    }
  }

  #list(item: Outgoing): void {
    this.items.set([...this.items.get().filter(({ id }) => id !== item.id), item]);
  }

  #queueText(item: OutgoingText): Promise<SentText> {
    this.#list(item);
    const text = this.#sendText(item);
    this.#lastText = text;
    this.#files.push(() => text);
    return text;
  }

  async #send(item: OutgoingFile): Promise<void> {
    this.#list(item);
    const { id, album, batch } = item;
    void batch.caption?.then(
      (captionId) => album && captionId && this.#update(id, { album: { ...album, captionId } }),
    );
    if (isRecorded(item)) {
      // A voice message is part of the conversation, so it does not wait for other files.
      await Promise.all([this.#lastText, item.kept]);
      await this.#sendFile(item, prepared(item.file));
    } else {
      const ready = this.#prepare(item, this.#lastTwoFiles.shift());
      this.#files.push(() => this.#sendFile(item, ready));
      this.#lastTwoFiles.push(this.#files.settled());
    }
  }

  async #prepare({ id, file, batch, kept }: OutgoingFile, queued?: Promise<unknown>): Prepared {
    await Promise.all([queued, kept]);
    return this.#dropped.has(id) ? { file } : prepared(file, batch.isSmaller);
  }

  async #sendText(item: OutgoingText): Promise<SentText> {
    const sent = await this.#write(item).catch(failedUnexpectedly);
    if (sent.ok) this.#remove(item.id);
    else this.#update(item.id, { error: sent.error });
    return { ...sent, item };
  }

  async #write({ poolId, options, text, newPoll, newEvent, copyOf, forward, edits }: OutgoingText) {
    const engine = this.#rockpool;
    if (newPoll) return engine.sendPoll(poolId, newPoll, options);
    if (newEvent)
      return engine.sendEvent(poolId, newEvent, { ...options, ...(copyOf && { copyOf }) });
    if (!(forward || edits)) return engine.sendText(poolId, text, options);
    const done = await (forward
      ? engine.forward(forward.poolId, forward.entryIds, poolId, options)
      : engine.editText(poolId, edits ?? '', text, options));
    return done.ok ? { ...done, value: {} } : done;
  }

  /** Resolves to the original video if it cannot be shrunk. */
  async #shrink(id: number, video: File): Promise<File> {
    const shrink = async () =>
      (await import('./smaller-video.ts')).smallerVideo(video, {
        isCancelled: () => this.#dropped.has(id),
        onProgress: (shareShrunk) => this.#update(id, { shareShrunk }),
      });
    const smaller = await shrink().catch(logged('A video was not made smaller.'));
    const file = smaller ?? video;
    this.#update(id, { file, isSmaller: false, shareShrunk: undefined });
    return file;
  }

  async #sendFile(item: OutgoingFile, ready: Prepared, isCopy = false): Promise<void> {
    const { id, poolId, batch } = item;
    const options = { ...item.options, sendId: item.key || crypto.randomUUID() };
    const isCancelled = () => this.#dropped.has(id);
    const { file: drawn, preview } = await ready;
    if (isCancelled()) return;
    const captionId = await batch.caption;
    const album = item.album && { ...item.album, ...(captionId && { captionId }) };
    const shrinks = item.isSmaller && isShrinkableVideo(drawn);
    const file = shrinks ? await this.#shrink(id, drawn) : drawn;
    if (isCancelled()) return;
    const shown = { ...(preview && { preview }), ...(album && { album }) };
    const offered = await offerAttachment(file, {
      offer: (source) => this.#rockpool.offerFile(poolId, source, { ...options, ...shown }),
      isCancelled,
      onRead: (bytes, size) => this.#update(id, { shareRead: bytes / size }),
    }).catch(failedUnexpectedly);
    const isMoved = !isCopy && offered?.ok === false && offered.error.code === 'FILE_CHANGED';
    const copy = isMoved && item.key && (await this.#kept?.copyOf(poolId, item.key));
    if (copy) return this.#sendFile(item, prepared(copy, batch.isSmaller), true);
    // The person cancelled too late to stop the message, so it is deleted again.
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
