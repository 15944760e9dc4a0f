// Stores the files of a message before they are prepared, which takes long, so that the next page can send or name them.

import type { AlbumPlace, Id, Rockpool, SendOptions } from '@rockpool/client-core';
import { log } from '../../platform/log.ts';
import { keepsLocation } from '../location/photo-location.ts';
import { recordedVoices } from '../pictures/preview-kind.ts';

/** A copy is held in memory for a moment. Larger files are only named, as are those beyond the limit of their message. */
const KEPT_FILE_BYTES_MAX = 32 * 1024 * 1024;
const KEPT_MESSAGE_BYTES_MAX = 512 * 1024 * 1024;

type FileKeeper = Pick<
  Rockpool,
  'keepOutgoing' | 'keepOutgoingContent' | 'listOutgoing' | 'readOutgoingContent' | 'forgetOutgoing'
>;

export interface KeptFile {
  readonly poolId: Id;
  /** Keys sort in the order of sending. */
  readonly key: string;
  readonly sentMs: number;
  /** Of a folder, only the name is kept. */
  readonly file: File | { readonly name: string };
  readonly options?: SendOptions | undefined;
  readonly album?: AlbumPlace | undefined;
  readonly isSmaller?: boolean | undefined;
  /** A recording for which the person has not pressed Send. */
  readonly isDraft?: boolean | undefined;
}

/** The stored form, as JSON. */
interface Note extends Omit<KeptFile, 'poolId' | 'key' | 'file'> {
  readonly v: 1;
  readonly pageId: string;
  readonly name: string;
  /** Omitted for a folder. */
  readonly type?: string;
  readonly isVoice?: boolean;
  readonly keepsLocation?: boolean;
}

export interface LeftFile extends KeptFile {
  readonly file: File;
  /** `file` is empty and has only the name, because the page ended before it had a copy. */
  readonly lost?: 'file' | 'folder';
}

let keyCount = 0;

/** The engine logs its failures. A file that is not kept is still sent, as long as the page runs. */
export class KeptFiles {
  readonly #engine: FileKeeper;
  readonly #pageId: string;
  /** The keys of the files that this page is sending. */
  readonly #open = new Set<string>();

  constructor(engine: FileKeeper, pageId: string) {
    this.#engine = engine;
    this.#pageId = pageId;
  }

  newKey(sentMs: number): string {
    const key = `${sentMs}-${`${keyCount++}`.padStart(6, '0')}-${this.#pageId}`;
    this.#open.add(key);
    return key;
  }

  /** Keeps a recording that is not sent yet. Returns a function that erases it. */
  keepDraft(poolId: Id, file: File, options: SendOptions): () => void {
    const sentMs = Date.now();
    const draft = { poolId, key: this.newKey(sentMs), sentMs, file, options, isDraft: true };
    void this.keep([draft]);
    return () => this.forget(draft);
  }

  /** Stores all names first, which is quick, and then the contents. */
  async keep(files: readonly KeptFile[], caption?: Promise<Id | undefined>): Promise<void> {
    const [captionId] = await Promise.all([caption, ...files.map((it) => this.#note(it))]);
    const inAlbum = ({ album, ...file }: KeptFile) =>
      album && captionId && this.#note({ ...file, album: { ...album, captionId } });
    await Promise.all(files.map(inAlbum));
    let bytesLeft = KEPT_MESSAGE_BYTES_MAX;
    for (const kept of files) {
      const { file } = kept;
      if (!(file instanceof File) || file.size > Math.min(KEPT_FILE_BYTES_MAX, bytesLeft)) continue;
      bytesLeft -= file.size;
      if (!(await this.#copy(kept, file))) return this.#giveRoom(files);
    }
  }

  /**
   * Keeps a video as it will be offered. An encoder may give other bytes each time, so a page that shrank it again would not
   * recognise its offer, and would send it twice.
   */
  async settle(
    video: KeptFile & { readonly file: File },
    smaller: File | undefined,
  ): Promise<void> {
    const file = smaller ?? video.file;
    if (file.size > KEPT_FILE_BYTES_MAX) return;
    if (smaller && !(await this.#copy(video, smaller))) await this.#giveRoom([video]);
    await this.#note({ ...video, file, isSmaller: false });
  }

  /** False if the store has refused the copy. */
  async #copy({ poolId, key }: KeptFile, file: File): Promise<boolean> {
    // A file that cannot be read fails again when it is sent, and the person is told so.
    const content = await file.arrayBuffer().catch(() => undefined);
    if (content === undefined || !this.#open.has(key)) return true;
    const kept = await this.#engine.keepOutgoingContent(poolId, key, new Uint8Array(content));
    if (!this.#open.has(key)) this.forget({ poolId, key });
    return kept.ok;
  }

  forget({ poolId, key }: Pick<KeptFile, 'poolId' | 'key'>): void {
    this.#open.delete(key);
    void this.#engine.forgetOutgoing(poolId, key);
  }

  /** The other pages that have files left to send, the oldest first. They may still run. */
  async otherPages(): Promise<readonly string[]> {
    const pages = new Set((await this.#list()).map(({ note }) => note.pageId));
    return [...pages].filter((pageId) => pageId !== this.#pageId);
  }

  /** Takes over what a page has left, in the order of sending. That page must have ended. */
  async leftBy(pageId: string): Promise<readonly LeftFile[]> {
    const left: LeftFile[] = [];
    for (const { poolId, key, note } of await this.#list()) {
      if (note.pageId !== pageId || this.#open.has(key)) continue;
      this.#open.add(key);
      const { name, type, sentMs, options, album, isSmaller, isDraft } = note;
      const read = await this.#engine.readOutgoingContent(poolId, key);
      const content = read.ok ? (read.value.content as Uint8Array<ArrayBuffer>) : undefined;
      const file = new File(content ? [content] : [], name, { type: type ?? '' });
      if (note.isVoice) recordedVoices.add(file);
      if (note.keepsLocation) keepsLocation.add(file);
      const lost = type === undefined ? 'folder' : 'file';
      left.push({
        poolId,
        key,
        sentMs,
        file,
        options,
        album,
        isSmaller,
        isDraft,
        ...(!content && { lost }),
      });
    }
    return left;
  }

  /** On a full disk, the copies must not take the room that sending needs. */
  async #giveRoom(files: readonly KeptFile[]): Promise<void> {
    const drop = ({ poolId, key }: KeptFile) => this.#engine.keepOutgoingContent(poolId, key);
    await Promise.all(files.map(drop));
  }

  async #note(kept: KeptFile): Promise<void> {
    const { poolId, key, file, sentMs, options, album, isSmaller, isDraft } = kept;
    if (!this.#open.has(key)) return;
    const note: Note = {
      ...{ v: 1, pageId: this.#pageId, name: file.name, sentMs, options, album, isSmaller },
      isDraft,
      ...(file instanceof File && {
        type: file.type,
        isVoice: recordedVoices.has(file),
        keepsLocation: keepsLocation.has(file),
      }),
    };
    await this.#engine.keepOutgoing(poolId, key, new TextEncoder().encode(JSON.stringify(note)));
  }

  async #list() {
    const listed = await this.#engine.listOutgoing();
    return (listed.ok ? listed.value : []).flatMap(({ poolId, key, note: stored }) => {
      try {
        const note: Note = JSON.parse(new TextDecoder().decode(stored));
        return note.v === 1 ? [{ poolId, key, note }] : [];
      } catch (cause) {
        log.warn('The note about an unsent file is damaged.', cause);
        return [];
      }
    });
  }
}
