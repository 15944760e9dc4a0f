// [FOLD-24] Tracks what the backup has of one folder, and reads the manifests of the folder's bundles and ranges of
// their files.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { type Bytes, equalBytes, sha256Bytes, toHex } from '@rockpool/protocol';
import { type FolderChange, readFolderBatch, readFolderChanges } from '@rockpool/protocol/live';
import { NotNow } from '../../../mailbox/task.ts';
import type { OpenPool } from '../../../pool/open-pool.ts';
import { acceptedChanges } from '../batch-rules.ts';
import { rangeOfChunk, type UnpackedBundle, unpackBundle } from '../bundle-file.ts';
import { type Items, isOutranked } from '../folder-index/backup-plan.ts';
import type { Version } from '../folder-index/folder-index.ts';
import { MatchingPaths } from '../folder-index/matching-paths.ts';
import { covers } from '../folder-index/version-vector.ts';
import type { BackupBundle, BackupBundles } from './backup-bundles.ts';
import { BundleItems } from './bundle-items.ts';
import type { Copy } from './copy.ts';

/** Limits the number and the total size of the manifests that are read at once. */
const HEADS_AT_ONCE = { count: 256, bytes: 4 * 2 ** 20 };

/** The state of a large upload in progress is stored under this key, among the bundles' manifests in `Copy.heads`. */
export const UPLOAD_STATE_KEY = 'begun';

export class StoredFolder {
  isLoaded = false;
  /** The stored state of an upload that the previous run left unfinished. */
  begunRow: Bytes | undefined;
  readonly #openPool: OpenPool;
  readonly #bundles: BackupBundles;
  readonly #copy: Copy;
  /** Keeps the bundles that have been read. The map's key is the bundle's `key`. */
  readonly #read = new Map<string, BackupBundle>();
  readonly #places = new BundleItems();
  readonly #outranked: MatchingPaths;
  readonly #loads = new SerialQueue();
  /** The locally stored manifests whose bundles' records have not been read yet, by bundle key. */
  #storedManifests: Map<string, Bytes> | undefined;
  /** The set has the keys of the bundles whose download failed, or whose batches cannot be accepted yet. */
  readonly #failed = new Set<string>();
  /** Caches the last two results of `items`. The map's key is the joined keys of a result's bundles. */
  readonly #items = new Map<string, Items>();

  constructor(openPool: OpenPool, bundles: BackupBundles, copy: Copy) {
    this.#openPool = openPool;
    this.#bundles = bundles;
    this.#copy = copy;
    this.#outranked = new MatchingPaths(copy.index);
  }

  /** Returns the bundles from accounts that may write in the folder, oldest first. */
  all(): readonly BackupBundle[] {
    return this.#bundles.all(this.#copy.id).filter(({ account }) => this.#isWriter(account));
  }

  /** Returns whether records from one of the folder's writers, which may announce more bundles, have yet to arrive. */
  get awaitsLog(): boolean {
    return this.#bundles.awaitedAccounts().some((it) => this.#isWriter(it));
  }

  #isWriter(account: Bytes): boolean {
    return this.#copy.definition.writers?.some((it) => equalBytes(it, account)) ?? true;
  }

  /** Returns undefined unless the bundle has been read. This method scans all items. */
  itemsOfBundle({ key }: BackupBundle): readonly string[] | undefined {
    return this.#read.has(key) ? this.#places.listIn(new Set([key])) : undefined;
  }

  /** Returns the bundles that have been read and that the backup lists. */
  listed(): readonly BackupBundle[] {
    return this.all().filter((it) => this.#read.has(it.key) && !this.isLost(it));
  }

  isLost(bundle: BackupBundle): boolean {
    return this.#bundles.wasLookedFor(bundle) && !this.#bundles.streams.isListed(bundle);
  }

  unread(): readonly BackupBundle[] {
    return this.all().filter(({ key }) => !this.#read.has(key));
  }

  hasFailed({ key }: BackupBundle): boolean {
    return this.#failed.has(key);
  }

  /**
   * Returns the batches and file contents that the backup has. The object is reused while the bundles stay the same.
   */
  items(except: readonly BackupBundle[] = []): Items {
    const listed = this.listed().filter((it) => !except.includes(it));
    const keys = listed.map(({ key }) => key).join();
    const all = this.#items.get(keys) ?? this.itemsIn(listed);
    this.#items.delete(keys);
    this.#items.set(keys, all);
    for (const old of [...this.#items.keys()].slice(0, -2)) this.#items.delete(old);
    return all;
  }

  itemsIn(bundles: readonly BackupBundle[]): Items {
    return this.#places.in(new Set(bundles.map(({ key }) => key)));
  }

  /** [FOLD-10] The caller must check the hash of the result. Rejects with NotNow if the backup does not answer. */
  async get(hash: string, part: number): Promise<Bytes | undefined> {
    for (const { bundle: key, size, offset } of this.#places.placesOf(hash)) {
      const bundle = this.#read.get(key);
      if (bundle === undefined || offset === undefined) continue;
      const content = await this.#bundles.streams.read(bundle, ...rangeOfChunk(offset, size, part));
      if (content?.length) return content;
    }
    return undefined;
  }

  /** Loads the locally stored manifests, and deletes those of bundles that no longer exist. This works offline. */
  load(): Promise<void> {
    return this.#loads.run(() => this.#load());
  }

  async #load(): Promise<void> {
    if (this.#storedManifests === undefined) {
      this.#storedManifests = new Map(await this.#copy.heads.list());
      this.begunRow = this.#storedManifests.get(UPLOAD_STATE_KEY);
      this.#storedManifests.delete(UPLOAD_STATE_KEY);
    }
    for (const bundle of this.#storedManifests.size > 0 ? this.unread() : []) {
      const head = this.#storedManifests.get(bundle.key);
      this.#storedManifests.delete(bundle.key);
      if (head) await this.track(bundle, head, true);
    }
    this.isLoaded = true;
    const known = new Set(this.all().map(({ key }) => key));
    const stored = this.#bundles.isRead
      ? [...this.#read.keys(), ...this.#storedManifests.keys()]
      : [];
    const gone = new Set(stored.filter((key) => !known.has(key)));
    this.#places.delete(gone);
    for (const key of gone) {
      this.#read.delete(key);
      this.#storedManifests.delete(key);
      this.#copy.heads.put(key, undefined);
    }
  }

  /** Downloads the manifests (heads) of the unread bundles, newest first. */
  async read(): Promise<void> {
    const unread = this.unread().toReversed();
    while (unread.length > 0) {
      let bytes = 0;
      const full = unread.findIndex(({ head }, at) => {
        bytes += head;
        return at === HEADS_AT_ONCE.count || (at > 0 && bytes > HEADS_AT_ONCE.bytes);
      });
      const some = unread.splice(0, full < 0 ? Infinity : full);
      const heads = await Promise.all(some.map((it) => this.#bundles.streams.read(it, 0, it.head)));
      for (const [at, bundle] of some.entries()) {
        const isDownloaded = await this.#download(bundle, heads[at]);
        this.#failed[isDownloaded ? 'delete' : 'add'](bundle.key);
      }
    }
  }

  /** Records a bundle as read. The copy must already have the bundle's batches. */
  async track(bundle: BackupBundle, head: Bytes, isStored = false): Promise<void> {
    const [{ batches, files, offsets }, { key }] = [await this.unpack(bundle, head), bundle];
    if (!this.#read.has(key)) {
      for (const [hash, size] of files)
        this.#places.add(hash, { bundle: key, size, offset: offsets.get(hash) });
      for (const it of batches)
        this.#places.add(toHex(sha256Bytes(it)), {
          bundle: key,
          size: it.length,
          offset: undefined,
        });
    }
    this.#read.set(key, bundle);
    if (!isStored) this.#copy.heads.put(bundle.key, head);
  }

  /** A bundle that cannot be decoded is treated as empty. */
  async unpack(bundle: BackupBundle, head: Bytes): Promise<Omit<UnpackedBundle, 'get'>> {
    const read = async (offset: number, length: number) => head.subarray(offset, offset + length);
    const content = await unpackBundle({ size: bundle.size, read });
    return content ?? { batches: [], files: new Map(), offsets: new Map() };
  }

  async unpackDated(bundle: BackupBundle, head: Bytes) {
    const { batches, times, files } = await this.unpack(bundle, head);
    const dated = batches.map((bytes, at) => ({
      ...{ id: toHex(sha256Bytes(bytes)), bytes, changes: changesIn(bytes) },
      timeMs: Math.min(times?.[at] ?? Infinity, bundle.timeMs),
    }));
    return { dated, files };
  }

  /**
   * Returns a function that lists a file's earlier versions, including those under its former names, oldest first. The
   * backup keeps versions for longer than a device remembers them.
   */
  async past(): Promise<(file: FolderChange) => readonly FolderChange[]> {
    const heads = new Map(await this.#copy.heads.list());
    const batches = [];
    for (const bundle of this.listed()) {
      const head = heads.get(bundle.key);
      if (head) batches.push(...(await this.unpackDated(bundle, head)).dated);
    }
    const all = batches.sort((a, b) => a.timeMs - b.timeMs).flatMap(({ changes }) => changes);
    const files = all.filter(({ kind }) => kind === 'file');
    const [byPath, byData] = [
      Map.groupBy(files, (it) => it.path),
      Map.groupBy(files, (it) => it.data),
    ];
    return ({ path, data }) => {
      const first = byData.get(data)?.[0];
      const there = first && first.path !== path ? (byPath.get(first.path) ?? []) : [];
      const renamed = first ? there.slice(0, Math.max(0, there.indexOf(first))) : [];
      return [...(byPath.get(path) ?? []), ...renamed].filter((it) => it.data !== data);
    };
  }

  /**
   * [FOLD-25] Returns the files that lost a conflict and are worth a conflict copy. That is so if the backup has their
   * content, or has an earlier version of theirs that the winning file's author had not seen.
   */
  async outranked(): Promise<readonly Version[]> {
    const { index } = this.#copy;
    const [all, there] = [this.#outranked.versions((it) => isOutranked(index, it)), this.items()];
    const isSaved = ({ size, data }: FolderChange) => size === 0 || there.has(data);
    if (all.every(isSaved)) return all;
    const before = await this.past();
    return all.filter((file) => {
      const winner = index.target(file.path)?.vector ?? [];
      const isReplacedByIt = ({ vector }: FolderChange) =>
        covers(file.vector, vector) && !covers(winner, vector);
      return isSaved(file) || before(file).some((it) => there.has(it.data) && isReplacedByIt(it));
    });
  }

  async #download(bundle: BackupBundle, head: Bytes | undefined): Promise<boolean> {
    const [copy, { platform, session }] = [this.#copy, this.#openPool.deps];
    if (!head || !equalBytes(await platform.crypto.sha256(head), bundle.hash)) return false;
    const { batches, times } = await this.unpack(bundle, head);
    // [FOLD-24] The check of the sender is skipped, because a writer of the folder has vouched for these batches by
    // signing the manifest's hash in the bundle's record.
    const read = await Promise.all(
      batches.map((bytes) => acceptedChanges(copy.topic, copy, undefined, bytes)),
    );
    if (this.#openPool.scope.isClosed) throw new NotNow('later');
    if (read.includes('newer')) copy.onNewer?.();
    const added = batches.map((bytes, at) => {
      const [changes, timeMs] = [read[at], Math.min(times?.[at] ?? Infinity, bundle.timeMs)];
      if (typeof changes !== 'object') return changes === undefined;
      return copy.add(bytes, changes, Math.min(timeMs, Math.floor(session.nowMs())));
    });
    if (added.includes(false)) return false;
    await this.track(bundle, head);
    return true;
  }
}

function changesIn(bytes: Bytes) {
  const batch = readFolderBatch(bytes);
  const changes = batch.ok ? readFolderChanges(batch.value.changes) : undefined;
  return changes?.ok ? changes.value : [];
}
