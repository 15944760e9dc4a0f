// [BKP-22] Caches the listing of a backup's files on this device, as one row for each stream plus the cursor. Old file
// offers that need no more work are "settled" (FILE-26), and their rows are read only when the offer is loaded. If the
// rows are lost, the backup is listed again.

import {
  type Bytes,
  bytesUpTo,
  decodeCbor,
  encodeCbor,
  equalBytes,
  map,
  oneOf,
} from '@rockpool/protocol';
import type { Row } from '../../base/store/row-writer.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { Id } from '../../view/entries.ts';
import { decoded } from '../forms.ts';
import { STORED_NAMESPACE_BYTES_MAX } from '../limits.ts';
import { idOf, type Namespace, type Stream, UNLISTED } from '../namespace.ts';
import { listingSchema, streamSchema } from '../stored-namespace.ts';
import type { StreamIndex } from '../stream-index.ts';

const cursorSchema = map({ v: oneOf(1), user: bytesUpTo(32), cursor: bytesUpTo(32) });

export class StoredListing {
  /** This is true if the backup has been listed from scratch, so that any settled file may be missing from it. */
  #wasListedAnew = false;
  readonly #openPool: OpenPool;
  readonly #namespace: Namespace;
  readonly #index: StreamIndex;
  readonly #prefix: string;
  /** Maps the key of each row that has been read or written to the stream version in that row. */
  #versions = new Map<string, number | undefined>();
  /** The set has the entries whose rows have been read. It is undefined once all rows have been read. */
  #loadedEntryIds: Set<Id> | undefined = new Set();
  /** The streams that have left the backup since the stored cursor, by id. Rows loaded later must not add them back. */
  readonly #gone = new Map<string, Stream>();
  /** The streams in `#gone` for which `showLosses` has not yet looked up the file that they belonged to. */
  #goneToLookUp: Stream[] = [];
  #cursor: Bytes | undefined;

  constructor(openPool: OpenPool, namespace: Namespace, index: StreamIndex) {
    this.#openPool = openPool;
    this.#namespace = namespace;
    this.#index = index;
    this.#prefix = `mailboxLeft/${openPool.id}/stored/`;
    namespace.loadStored = () => this.#load();
    namespace.onAnswer = (isWhole, gone) => {
      this.#wasListedAnew ||= isWhole;
      for (const stream of this.#loadedEntryIds ? gone : []) {
        this.#gone.set(stream.id, stream);
        this.#goneToLookUp.push(stream);
      }
    };
  }

  get isPartial(): boolean {
    return this.#loadedEntryIds !== undefined;
  }

  has(entryId: Id): boolean {
    return this.#loadedEntryIds?.has(entryId) ?? true;
  }

  get #cursorKey(): string {
    return `${this.#prefix}fileCursor`;
  }

  /** A stored cursor means that offers were settled because the backup had their files. */
  async hasCursor(): Promise<boolean> {
    return (await this.#openPool.deps.platform.store.get(this.#cursorKey)) !== undefined;
  }

  /** Returns the writes that delete the cursor, so that the backup is listed from scratch and compared with all offers. */
  withoutCursor(): readonly Row[] {
    this.#cursor = undefined;
    return [[this.#cursorKey, undefined]];
  }

  async #load() {
    const { deps, self, history } = this.#openPool;
    const { store } = deps.platform;
    const row = decoded(await store.get(this.#cursorKey), cursorSchema);
    const isPartial = history.hasUnreadFiles && row !== undefined;
    const streams = await this.#read(isPartial ? '/open/' : '/');
    if (!isPartial) this.#loadedEntryIds = undefined;
    const stored = row ? { ...row, streams } : await this.#readRowOf050();
    // The listing is valid only for the user who stored it. After a sign-in has expired, another person may sign in on
    // this device, and the pool's history may be hidden from that person.
    if (stored === undefined || !equalBytes(stored.user, self.user[1])) return undefined;
    this.#cursor = row?.cursor;
    return stored;
  }

  /** Reads the single row in which releases up to 0.5.0 stored the whole listing. The rows from `changes` replace that row. */
  async #readRowOf050() {
    const bytes = await this.#openPool.deps.platform.store.get(`${this.#prefix}files`);
    const row = bytes && decodeCbor(bytes, listingSchema, STORED_NAMESPACE_BYTES_MAX);
    if (bytes) this.#versions.set(`${this.#prefix}files`, undefined);
    if (!row?.ok) return undefined;
    return { ...row.value, streams: row.value.streams.map((it) => ({ ...it, id: idOf(it) })) };
  }

  async #read(part: string): Promise<Stream[]> {
    const rows = await this.#openPool.deps.platform.store.list(`${this.#prefix}file${part}`);
    return rows.flatMap(([key, row]) => {
      const stream = decoded(row, streamSchema);
      this.#versions.set(key, stream?.version);
      return stream ? { ...stream, id: idOf(stream) } : [];
    });
  }

  /**
   * After a listing, adds the stored rows of the given entries to the namespace. Once the pool has read all its offers,
   * all rows are added.
   */
  async add(entryIds: () => readonly Id[]): Promise<void> {
    const [entries, openPool] = [this.#loadedEntryIds, this.#openPool];
    if (this.#wasListedAnew || openPool.history.isReadingSettled) await openPool.allFiles();
    if (entries === undefined) return;
    if (!openPool.history.hasUnreadFiles) {
      await this.#addPart('/settled/');
      this.#loadedEntryIds = undefined;
      return this.#index.update();
    }
    const unread = entryIds().filter((it) => !entries.has(it));
    await Promise.all(unread.map((id) => this.#addPart(`/settled/${id}/`)));
    await this.#index.update();
    for (const id of unread) entries.add(id);
  }

  /** Adds the cached streams under the key prefix `part` to the namespace. Resolves with the number of rows read. */
  async #addPart(part: string): Promise<number> {
    const streams = await this.#read(part);
    for (const stream of streams)
      if (!this.#wasListedAnew && !this.#gone.has(stream.id)) this.#namespace.addStored(stream);
    return streams.length;
  }

  /**
   * Loads the offers whose streams have disappeared, so that their files are uploaded again. The backup's keys must be
   * available.
   */
  async showLosses(): Promise<void> {
    for (const stream of this.#goneToLookUp.splice(0)) {
      const entryId = this.isPartial && (await this.#index.readLabel(stream));
      if (!entryId || (await this.#addPart(`/settled/${entryId}/`)) === 0) continue;
      this.#loadedEntryIds?.add(entryId);
      await this.#openPool.message(entryId);
    }
  }

  /**
   * Returns the changed rows and the cursor, to be written in one batch. Returns undefined if the listing in memory
   * does not match its cursor, for example because this device has uploaded something since.
   */
  changes(isSettled: (entryId: Id) => boolean): readonly Row[] | undefined {
    const { cursor, streams } = this.#namespace;
    if (cursor === undefined || this.#goneToLookUp.length > 0) return undefined;
    const versions = new Map<string, number>();
    const rows: Row[] = [];
    for (const stream of streams.values()) {
      const { id, account, kind, name, ranges, version, writtenMs } = stream;
      if (version === UNLISTED) return undefined;
      const entryId = this.#index.entryOf(stream);
      const part = entryId && isSettled(entryId) ? `/settled/${entryId}` : '/open';
      const key = `${this.#prefix}file${part}/${id}`;
      versions.set(key, version);
      if (this.#versions.get(key) === version) continue;
      rows.push([
        key,
        encodeCbor({ account, kind, name, ranges, version, ...(writtenMs && { writtenMs }) }),
      ]);
    }
    for (const key of this.#versions.keys()) if (!versions.has(key)) rows.push([key, undefined]);
    this.#versions = versions;
    const isSame = this.#cursor ? equalBytes(cursor, this.#cursor) : streams.size === 0;
    if (isSame && rows.length === 0) return rows;
    const user = this.#openPool.self.user[1];
    return [...rows, [this.#cursorKey, encodeCbor({ v: 1, user, cursor })]];
  }
}
