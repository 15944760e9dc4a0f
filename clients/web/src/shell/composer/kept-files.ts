// Stores a message's files from the moment they are attached, so that after a reload the page can send the files or at
// least list their names.

import type { AlbumPlace, Id, Rockpool, SendOptions } from '@rockpool/client-core';
import { isUnchanged } from '../../platform/adapters/file-source.ts';
import { log } from '../../platform/log.ts';
import { keepsLocation } from '../location/photo-location.ts';
import { recordedVoices } from '../pictures/preview-kind.ts';
import { type Audience, optionsOf } from './audience.ts';
import { keepsSize } from './photo-size.ts';
import { PageList } from './unsent-texts.ts';

/**
 * Copying loads the whole file into memory, so the size is limited. Only the name is stored for a file that exceeds the
 * limit per file or per message.
 */
const KEPT_FILE_BYTES_MAX = 32 * 1024 * 1024;
const KEPT_MESSAGE_BYTES_MAX = 512 * 1024 * 1024;

type FileKeeper = Pick<
  Rockpool,
  | 'keepOutgoing'
  | 'keepOutgoingContent'
  | 'keepOutgoingSlice'
  | 'listOutgoing'
  | 'readOutgoingContent'
  | 'forgetOutgoing'
>;

export interface KeptFile {
  readonly poolId: Id;
  readonly key: string;
  readonly sentMs: number;
  /** The file's position among the files that were sent together. */
  readonly index?: number | undefined;
  /** For a folder, only the name is stored. */
  readonly file: File | { readonly name: string };
  readonly options?: SendOptions | undefined;
  readonly album?: AlbumPlace | undefined;
  readonly isSmaller?: boolean | undefined;
  /** True for a recording for which the person has not pressed Send. */
  readonly isDraft?: boolean | undefined;
  /** True if the person has not pressed Send yet. After a reload, such a file is erased instead of being sent. */
  readonly isAttached?: boolean | undefined;
}

/** A file's metadata, which is stored as JSON. */
interface FileMetadata extends Omit<KeptFile, 'poolId' | 'key' | 'file'> {
  readonly v: 1;
  readonly pageId: string;
  readonly name: string;
  /** The MIME type, which is omitted for a folder. */
  readonly type?: string;
  readonly isVoice?: boolean;
  readonly keepsLocation?: boolean;
  readonly keepsSize?: boolean;
}

interface Row {
  readonly poolId: Id;
  readonly key: string;
  readonly note: FileMetadata;
}

export interface OrphanedFile extends KeptFile {
  readonly file: File;
  /** If set, the page closed before the content was copied, so `file` is empty and has only its name. */
  readonly lost?: 'file' | 'folder';
}

/** The stored copy of a recording for which the person has not pressed Send. */
export interface KeptRecording {
  add(slice: Blob): void;
  address(to: Audience): void;
  /**
   * Associates the finished file with the stored copy. Sending the file then reuses that copy, so that the recording
   * does not appear twice after a reload.
   */
  finish(file: File): void;
  forget(): void;
}

let keyCount = 0;

/**
 * Storage failures are not reported here, because the engine logs them. A file that could not be stored is still sent,
 * as long as the page stays open.
 */
export class KeptFiles {
  readonly #engine: FileKeeper;
  readonly #pageId: string;
  /** The keys of the files that this page is sending. */
  readonly #activeKeys = new Set<string>();
  /** The keys of the files that this page has taken over from closed pages. */
  readonly #taken = new Set<string>();
  /** The results of `#copy`, by key. */
  readonly #copies = new Map<string, Promise<boolean>>();
  readonly #recordingKeys = new WeakMap<object, string>();
  #attached: readonly KeptFile[] = [];
  /**
   * The file metadata that the engine has not stored yet, by key. It is mirrored to the page's storage at once, because
   * the page may close right after Send.
   */
  readonly #pending = new Map<string, Row>();
  readonly #pendingNotes: PageList<Row>;

  constructor(engine: FileKeeper, pageId: string, userId?: Id) {
    this.#engine = engine;
    this.#pageId = pageId;
    this.#pendingNotes = new PageList(`rockpool-unsent-files/${userId}/`, pageId);
  }

  newKey(sentMs: number): string {
    const key = `${sentMs}-${`${keyCount++}`.padStart(6, '0')}-${this.#pageId}`;
    this.#activeKeys.add(key);
    return key;
  }

  /** Starts storing a recording while it is being made. `named` has no content; it only gives the name and media type. */
  keepRecording(first: Audience, named: File): KeptRecording {
    const [{ poolId }, sentMs] = [first, Date.now()];
    const draft = { poolId, key: this.newKey(sentMs), sentMs, file: named, isDraft: true };
    const { key } = draft;
    const address = (to: Audience) => this.#storeMetadata({ ...draft, options: optionsOf(to) });
    const store = async (slice: Blob, index: number) => {
      const content = new Uint8Array(await slice.arrayBuffer());
      const isKept =
        this.#activeKeys.has(key) &&
        (await this.#engine.keepOutgoingSlice(poolId, key, index, content)).ok;
      if (!this.#activeKeys.has(key)) this.forget(draft);
      return isKept;
    };
    let isWhole = address(first).then(() => true);
    let count = 0;
    return {
      address: (to) => void address(to),
      // Nothing is stored after a slice that failed, because what follows a gap cannot be played.
      add: (slice) => {
        isWhole = isWhole.then((it) => it && store(slice, count++));
      },
      finish: (file) => {
        this.#recordingKeys.set(file, key);
        this.#copies.set(key, isWhole);
      },
      forget: () => this.forget(draft),
    };
  }

  /** Stores the files that are in the composer, and erases the files that were removed from it without being sent. */
  keepAttached(poolId: Id, files: readonly File[]): Promise<void> {
    const sentMs = Date.now();
    const attached = files.map((file) => {
      return { poolId, key: this.takeKey(poolId, file, sentMs), sentMs, file, isAttached: true };
    });
    for (const removed of this.#attached) this.forget(removed);
    this.#attached = attached;
    return this.keep(attached);
  }

  /**
   * Returns the existing key of an attached file or a recording, so that its stored copy is reused. Any other file gets
   * a new key.
   */
  takeKey(poolId: Id, file: KeptFile['file'], sentMs: number): string {
    const taken = this.#attached.find((it) => it.poolId === poolId && it.file === file);
    this.#attached = this.#attached.filter((it) => it !== taken);
    return taken?.key ?? this.#recordingKeys.get(file) ?? this.newKey(sentMs);
  }

  /** Stores all names first, which is quick, and then the contents that have no copy yet. `onFile` is called after each file. */
  async keep(
    files: readonly KeptFile[],
    caption?: Promise<Id | undefined>,
    onFile?: () => void,
  ): Promise<void> {
    // A copy is out of date if its file has changed before Send. Changes after Send do not matter.
    const areCurrent = files.map(
      ({ file, isAttached }) => isAttached || (file instanceof File && isUnchanged(file)),
    );
    const [captionId] = await Promise.all([caption, ...files.map((it) => this.#storeMetadata(it))]);
    const inAlbum = ({ album, ...file }: KeptFile) =>
      album && captionId && this.#storeMetadata({ ...file, album: { ...album, captionId } });
    await Promise.all(files.map(inAlbum));
    let remainingBytes = KEPT_MESSAGE_BYTES_MAX;
    for (const [at, kept] of files.entries()) {
      const { key, file } = kept;
      const fits =
        file instanceof File && file.size <= Math.min(KEPT_FILE_BYTES_MAX, remainingBytes);
      if (fits && this.#activeKeys.has(key)) {
        remainingBytes -= file.size;
        const copy = this.#copies.get(key) ?? this.#copy(kept, file);
        this.#copies.set(key, copy);
        if (!(await copy)) return this.#dropCopies([...files, ...this.#attached]);
        if (!(await areCurrent[at])) await this.#dropCopies([kept]);
      }
      onFile?.();
    }
  }

  /**
   * Returns false if the store has refused the copy. The caller then drops the other copies, to free the space that
   * sending needs.
   */
  async #copy({ poolId, key }: KeptFile, file: File): Promise<boolean> {
    // A read error is ignored here, because it occurs again when the file is sent, and is then shown to the person.
    const content = await file.arrayBuffer().catch(() => undefined);
    if (content === undefined || !this.#activeKeys.has(key)) return true;
    const kept = await this.#engine.keepOutgoingContent(poolId, key, new Uint8Array(content));
    if (!this.#activeKeys.has(key)) this.forget({ poolId, key });
    return kept.ok;
  }

  /** Returns the file as it was when the person pressed Send, or undefined if no copy is stored. */
  async copyOf(poolId: Id, key: string): Promise<File | undefined> {
    const row = (await this.#list()).find((it) => it.poolId === poolId && it.key === key);
    const orphaned = row && (await this.#read(row));
    return orphaned?.lost ? undefined : orphaned?.file;
  }

  forget({ poolId, key }: Pick<KeptFile, 'poolId' | 'key'>): void {
    this.#activeKeys.delete(key);
    this.#copies.delete(key);
    this.#setPending(key, undefined);
    void this.#engine.forgetOutgoing(poolId, key);
  }

  /** Returns the ids of the other pages that have unsent files, the oldest first. Those pages may still be open. */
  async otherPages(): Promise<readonly string[]> {
    // Metadata moves from the page's storage to the engine, so the page's storage must be read first, or a file could
    // be missed.
    const pending = this.#pendingNotes.otherPages();
    const pages = new Set([...(await this.#list()).map(({ note }) => note.pageId), ...pending]);
    return [...pages].filter((pageId) => pageId !== this.#pageId);
  }

  /** Takes over the unsent files of a page, and returns them in the order of sending. That page must have closed. */
  async orphanedBy(pageId: string): Promise<readonly OrphanedFile[]> {
    const pending = this.#pendingNotes.of(pageId);
    await Promise.all(pending.map((row) => this.#store(row)));
    this.#pendingNotes.forget(pageId);
    const orphaned: OrphanedFile[] = [];
    // Include the pending metadata, because a full store may have refused it.
    const rows = new Map([...(await this.#list()), ...pending].map((it) => [it.key, it]));
    for (const row of rows.values()) {
      if (row.note.pageId !== pageId || this.#taken.has(row.key)) continue;
      this.#taken.add(row.key);
      this.#activeKeys.add(row.key);
      const file = row.note.isAttached ? undefined : await this.#read(row);
      // A recording has no content during its first second.
      if (file === undefined || (file.isDraft && file.lost)) this.forget(row);
      else orphaned.push(file);
    }
    return orphaned.sort((a, b) => a.sentMs - b.sentMs || (a.index ?? 0) - (b.index ?? 0));
  }

  async #read({ poolId, key, note }: Row): Promise<OrphanedFile> {
    const { name, type, sentMs, index, options, album, isSmaller, isDraft } = note;
    const read = await this.#engine.readOutgoingContent(poolId, key);
    const content = read.ok ? (read.value.content as Uint8Array<ArrayBuffer>) : undefined;
    const file = new File(content ? [content] : [], name, { type: type ?? '' });
    if (note.isVoice) recordedVoices.add(file);
    if (note.keepsSize) keepsSize.add(file);
    if (note.keepsLocation) keepsLocation.add(file);
    const lost = type === undefined ? 'folder' : 'file';
    return {
      ...{ poolId, key, sentMs, index, file, options, album, isSmaller, isDraft },
      ...(!content && { lost }),
    };
  }

  async #dropCopies(files: readonly KeptFile[]): Promise<void> {
    for (const { key } of files) this.#copies.delete(key);
    const drop = ({ poolId, key }: KeptFile) => this.#engine.keepOutgoingContent(poolId, key);
    await Promise.all(files.map(drop));
  }

  async #storeMetadata(kept: KeptFile): Promise<void> {
    const { poolId, key, file, sentMs, index, options, album, isSmaller, isDraft, isAttached } =
      kept;
    if (!this.#activeKeys.has(key)) return;
    const note: FileMetadata = {
      ...{ v: 1, pageId: this.#pageId, name: file.name, sentMs, options, album, isSmaller },
      ...{ index, isDraft, isAttached },
      ...(file instanceof File && {
        type: file.type,
        isVoice: recordedVoices.has(file),
        keepsLocation: keepsLocation.has(file),
        keepsSize: keepsSize.has(file),
      }),
    };
    const row = { poolId, key, note };
    if (!isAttached) this.#setPending(key, row);
    const stored = await this.#store(row);
    if (stored.ok && this.#pending.get(key) === row) this.#setPending(key, undefined);
  }

  #setPending(key: string, row: Row | undefined): void {
    if (row === undefined) this.#pending.delete(key);
    else this.#pending.set(key, row);
    this.#pendingNotes.store([...this.#pending.values()]);
  }

  #store({ poolId, key, note }: Row) {
    return this.#engine.keepOutgoing(poolId, key, new TextEncoder().encode(JSON.stringify(note)));
  }

  async #list(): Promise<readonly Row[]> {
    const listed = await this.#engine.listOutgoing();
    return (listed.ok ? listed.value : []).flatMap(({ poolId, key, note: stored }) => {
      try {
        const note: FileMetadata = JSON.parse(new TextDecoder().decode(stored));
        return note.v === 1 ? [{ poolId, key, note }] : [];
      } catch (cause) {
        log.warn('The note about an unsent file is damaged.', cause);
        return [];
      }
    });
  }
}
