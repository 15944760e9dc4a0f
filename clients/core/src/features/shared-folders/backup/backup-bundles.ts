// [FOLD-24] Tracks the bundles of a pool's shared folders in the pool backup, and reports that backup's state. Each
// bundle is a stream on the server, plus a record in the pool that has the stream's name and secret.

import { BLOCK_BYTES, type Bytes, concatBytes, equalBytes, toHex } from '@rockpool/protocol';
import { type Range, rangesWithout } from '@rockpool/protocol/mailbox';
import type { BackupInPool } from '../../../mailbox/backup/in-pool.ts';
import { KEY_WAIT_MS } from '../../../mailbox/backup/limits.ts';
import { namespacesOf } from '../../../mailbox/pool-namespaces.ts';
import { NotNow, Task } from '../../../mailbox/task.ts';
import type { OpenPool } from '../../../pool/open-pool.ts';
import { deviceOf, type StoredRecord } from '../../../records/logs/device-log.ts';
import { entryId, positionOfEntry } from '../../../records/logs/entry-id.ts';
import { secondBodyOf } from '../../../records/logs/second-body.ts';
import type { RecordReader } from '../../../records/readers.ts';
import type { packBundle } from '../bundle-file.ts';
import { bytesOf } from '../file-chunks.ts';
import type { FolderRecords } from '../folder-records.ts';
import { IN_BACKUP, MANIFEST_BYTES_MAX } from '../limits.ts';
import { type EncryptedBundle, EncryptedBundles, streamOf } from './encrypted-bundles.ts';

/**
 * A stream's name starts with this many bytes of the uploading device's id, so that the device can find its unfinished
 * uploads.
 */
const DEVICE_BYTES = 16;
const RANDOM_BYTES = 16;
const SECRET_BYTES = 32;

export interface BackupBundle extends EncryptedBundle {
  /** The id that the bundle's record would have as a timeline entry. */
  readonly id: string;
  /**
   * The id of the bundle's stream. Two records share it if one was written again in a new log after a fork (REC-11).
   */
  readonly key: string;
  /** `folder` and `device` are ids in hex. */
  readonly folder: string;
  readonly device: string;
  readonly hash: Bytes;
  readonly timeMs: number;
}

/** Identifies an upload that has started. Passing the upload to `send` again resumes it where it failed. */
export type Upload = Pick<EncryptedBundle, 'name' | 'secret'>;

export class BackupBundles implements RecordReader {
  readonly streams: EncryptedBundles;
  readonly #openPool: OpenPool;
  readonly #records: FolderRecords;
  readonly #backup: BackupInPool;
  readonly #changed: () => void;
  /** The map's keys are the bundles' `id` values. */
  readonly #known = new Map<string, BackupBundle>();
  /**
   * These bundles were known when the last request for the backup's listing began. Only they count as lost if the
   * listing lacks them, because others may have been uploaded since.
   */
  #knownAtLastListing = new WeakSet<BackupBundle>();
  readonly #recordsLookedUp = new WeakSet<BackupBundle>();
  /** The set has the names (hex) of the uploads that may still be resumed. */
  readonly #resumableUploads = new Set<string>();
  readonly #ending: Task;

  constructor(openPool: OpenPool, records: FolderRecords, changed: () => void) {
    this.#openPool = openPool;
    this.#records = records;
    this.#changed = changed;
    this.#backup = namespacesOf(openPool).backup;
    this.streams = new EncryptedBundles(openPool, this.#backup.backupSync.files.namespace);
    this.#ending = new Task(openPool.scope, () => this.#dropExpired());
  }

  /** Returns whether the pool backup is turned on. */
  get isOn(): boolean {
    return this.#backup.components.setting.isOn;
  }

  get isReachable(): boolean {
    const { isUsable, error } = this.#backup.backupSync;
    return isUsable && !['down', 'absent', 'paused'].includes(error ?? '');
  }

  /** Returns whether the backup is so full that it refuses even records. */
  get isFull(): boolean {
    return ['full', 'atLimit'].includes(this.#backup.backupSync.error ?? '');
  }

  /** Returns whether this device has fetched all records from the mailbox and the backup, and so knows all bundles. */
  get isRead(): boolean {
    const openPool = this.#openPool;
    return (
      openPool.isRead &&
      this.#backup.backupSync.hasFetchedAll &&
      !namespacesOf(openPool).mail.isBehind()
    );
  }

  /**
   * Returns whether this device has fetched the list of records in the backup. Until then, it cannot tell whether the
   * backup has a bundle's record, so `isNamed` returns false.
   */
  get hasListedRecords(): boolean {
    return this.#backup.components.namespace.cursor !== undefined;
  }

  /**
   * Returns the maximum size of a bundle. It is one block below the server's limit, because the bundle's manifest and
   * its files are stored in separate blocks, which wastes up to one.
   */
  get bytesMax(): number {
    const { offer } = this.#backup.components.service;
    return typeof offer === 'object' ? offer.fileBytesMax - BLOCK_BYTES : 0;
  }

  /**
   * [BKP-19] Returns the free space that the last listing reported. The result is undefined before the first listing,
   * and if the servers do not report free space.
   */
  get lastFreeBytes(): number | undefined {
    return this.#backup.backupSync.files.namespace.freeBytes;
  }

  /** Returns the bytes that folders may still add to the backup, or undefined if the servers do not report free space. */
  async freeBytes(): Promise<number | undefined> {
    if (!this.isOn || !this.isReachable) return undefined;
    try {
      await this.list();
    } catch (cause) {
      if (cause instanceof NotNow) return undefined;
      throw cause;
    }
    return this.lastFreeBytes;
  }

  async list(): Promise<void> {
    const known = new WeakSet(this.#known.values());
    await this.#backup.backupSync.files.list();
    this.#knownAtLastListing = known;
  }

  wasLookedFor(bundle: BackupBundle): boolean {
    return this.#knownAtLastListing.has(bundle);
  }

  /**
   * Returns the bundles, oldest first. [REC-16] A removed device's bundle is left out while its record is unconfirmed.
   */
  all(folder?: string): readonly BackupBundle[] {
    const found = [...this.#known.values()].filter(
      (it) =>
        (folder ?? it.folder) === it.folder &&
        !this.#openPool.logs.isUnconfirmed(positionOfEntry(it.id)),
    );
    return [...new Map(found.map((it) => [it.key, it])).values()].sort(
      (a, b) => a.timeMs - b.timeMs,
    );
  }

  /**
   * [FOLD-24] Returns the accounts that have uploaded a bundle whose record has yet to arrive, without which its folder
   * is unknown. A stream without a record may also be an interrupted upload, so it counts only while part of the
   * uploader's log is missing here.
   */
  awaitedAccounts(): readonly Bytes[] {
    const [{ logs, members, deps }, { components, backupSync }] = [this.#openPool, this.#backup];
    const short = new Set(components.fetcher.shortLogs().map(deviceOf));
    if (short.size === 0 && !components.index.hasLocked) return [];
    // A log that this device has may still lack its last records, for example if the log came in a welcome.
    const open = new Set(
      components.index
        .logKeys()
        .filter((it) => logs.isSecond(it))
        .map(deviceOf),
    );
    const nowMs = deps.session.nowMs();
    // The log of a removed device may never arrive, so the wait for that log is limited.
    const mayCome = (device: string) =>
      members.deviceInUse(device, nowMs) !== undefined ||
      nowMs < components.keys.rules.lastLateJoinMs + KEY_WAIT_MS;
    const isAwaited = (device: string) =>
      (short.has(device) || (components.index.hasLocked && !open.has(device))) && mayCome(device);
    const named = new Set([...this.#known.values()].map(({ key }) => key));
    const unnamed = [...backupSync.files.namespace.streams.values()].filter(
      ({ id }) => !named.has(id),
    );
    return unnamed.flatMap(({ account, name }) => {
      const prefix = toHex(name.subarray(0, DEVICE_BYTES));
      const devices = [...(members.all().get(toHex(account))?.devices.keys() ?? [])];
      return devices.some((it) => it.startsWith(prefix) && isAwaited(it)) ? [account] : [];
    });
  }

  isOwn({ device }: BackupBundle): boolean {
    return this.#openPool.members.newestId(device) === this.#openPool.deviceId;
  }

  mayDrop({ account }: BackupBundle): boolean {
    return this.#openPool.isOwner || toHex(account) === this.#openPool.userId;
  }

  /**
   * [FOLD-25] Returns whether the backup has the bundle's record, without which a new device would not find the bundle.
   * It must have the log's earlier records too, because removing a device ends its log at the first gap. If messages
   * expire in this pool, only the backup's `headers` layer counts, because the other layers are deleted in time.
   */
  isNamed({ id }: BackupBundle): boolean {
    const [[log, seq], { logs, rules }] = [positionOfEntry(id), this.#openPool];
    const ranges = this.#backup.components.index
      .ofLog(log)
      .filter(({ layer }) => layer === 'headers' || rules.current.keptDays === 0)
      .flatMap(({ stream }) => stream.ranges);
    const isListed = (range: Range) => rangesWithout(range, ranges).length === 0;
    // A gap that this device also has is ignored, because nobody could ever fill it.
    return isListed([seq, seq + 1]) && isListed([0, Math.min(seq, logs.log(log)?.length ?? 0)]);
  }

  /**
   * Fetches the list of the backup's records again soon. That list is rarely refreshed, so a record that came straight
   * from its author would otherwise seem to be missing from the backup for some seconds.
   */
  listRecords(bundles: readonly BackupBundle[]): void {
    const fresh = bundles.filter((it) => !this.isOwn(it) && !this.#recordsLookedUp.has(it));
    for (const bundle of fresh) this.#recordsLookedUp.add(bundle);
    if (fresh.length > 0) this.#backup.backupSync.tasks.read.runAfter(IN_BACKUP.soonMs);
  }

  add(record: StoredRecord): void {
    const body = record.header.kind === 'backupParcel' ? secondBodyOf(record) : undefined;
    const user = body && this.#openPool.authors.authorOf(record);
    if (body?.kind !== 'backupParcel' || user === undefined) return;
    const { name, secret, hash, head, size } = body;
    const id = entryId(record.logKey, record.header.seq);
    if (this.#known.has(id) || head === 0 || head > Math.min(size, MANIFEST_BYTES_MAX)) return;
    const encrypted = { account: bytesOf(user), name, secret, head, size };
    this.#known.set(id, {
      ...{ ...encrypted, id, hash, key: streamOf(encrypted).id, timeMs: record.header.ms },
      ...{ folder: toHex(body.folder), device: deviceOf(record.logKey) },
    });
    this.#changed();
  }

  remove({ logKey, header }: StoredRecord): void {
    if (header.kind === 'backupParcel' && this.#known.delete(entryId(logKey, header.seq)))
      this.#changed();
  }

  cut(logKey: string, length: number): void {
    for (const id of this.#known.keys()) {
      const [log, seq] = positionOfEntry(id);
      if (log === logKey && seq >= length && this.#known.delete(id)) this.#changed();
    }
  }

  begin(earlier?: Upload): Upload {
    const { random } = this.#openPool.deps.platform;
    const name = concatBytes(this.#namePrefix, random.bytes(RANDOM_BYTES));
    const upload = earlier ?? { name, secret: random.bytes(SECRET_BYTES) };
    this.#resumableUploads.add(toHex(upload.name));
    return upload;
  }

  /** The next `dropUnfinished` deletes the items that the upload has already stored. */
  giveUp({ name }: Upload): void {
    this.#resumableUploads.delete(toHex(name));
  }

  /** Uploads the bundle and only then writes its record, so that no record refers to an incomplete bundle. */
  async send(folder: string, upload: Upload, file: ReturnType<typeof packBundle>): Promise<void> {
    const { self, deps } = this.#openPool;
    const named = { ...upload, head: file.head.length, size: file.size };
    await this.streams.put({ ...named, account: self.user[1] }, file);
    const hash = await deps.platform.crypto.sha256(file.head);
    await this.#openPool.writeSecond('backupParcel', {
      v: 1,
      folder: bytesOf(folder),
      hash,
      ...named,
    });
  }

  /** The streams are deleted first, because nobody can find them once their records are retracted. */
  async drop(bundles: readonly BackupBundle[]): Promise<void> {
    const keys = new Set(bundles.map(({ key }) => key));
    await this.streams.drop(bundles);
    const records = [...this.#known.values()].filter(({ key }) => keys.has(key));
    await Promise.all(records.map(({ id }) => this.#openPool.retract(id)));
  }

  /**
   * Deletes this device's streams that no record refers to. They are left by an interrupted upload, or restored by an
   * `undo` request to the backup.
   */
  async dropUnfinished(): Promise<void> {
    if (!this.isRead || this.#backup.components.fetcher.hasGap) return;
    const [{ namespace }, { self }] = [this.#backup.backupSync.files, this.#openPool];
    const named = new Set([...this.#known.values()].map(({ key }) => key));
    const unfinished = [...namespace.streams.values()].filter(
      ({ id, account, name }) =>
        equalBytes(name.subarray(0, DEVICE_BYTES), this.#namePrefix) &&
        equalBytes(account, self.user[1]) &&
        !(named.has(id) || this.#resumableUploads.has(toHex(name))),
    );
    if (unfinished.length > 0) await namespace.dropStreams(unfinished);
  }

  /** Deletes the bundles that `#expiredBundles` finds. Called whenever the pool may have changed. */
  check(): void {
    if (!this.#ending.isPending && this.#expiredBundles().length > 0) void this.#ending.run();
  }

  get #namePrefix(): Bytes {
    return this.#openPool.self.device.subarray(0, DEVICE_BYTES);
  }

  /** [FOLD-23] Returns the bundles to delete because their folder's backup was turned off over `endedMs` ago. */
  #expiredBundles(): readonly BackupBundle[] {
    if (this.#known.size === 0 || !this.isReachable || !this.isRead || !this.#records.mayWrite)
      return [];
    const beforeMs = this.#openPool.deps.session.nowMs() - IN_BACKUP.endedMs;
    return [...this.#known.values()].filter(
      (it) => (this.#records.backupEndedMs(it.folder) ?? Infinity) < beforeMs && this.mayDrop(it),
    );
  }

  async #dropExpired(): Promise<void> {
    const ended = this.#expiredBundles();
    if (ended.length > 0) await this.drop(ended);
  }
}
