// [FOLD-24] The parcels that one pool's records name in its backup, and the state of that backup as its folders need it.

import { BLOCK_BYTES, type Bytes, concatBytes, equalBytes, toHex } from '@rockpool/protocol';
import { type Range, rangesWithout } from '@rockpool/protocol/mailbox';
import type { BackupInPool } from '../../../mailbox/backup/in-pool.ts';
import { KEY_WAIT_MS } from '../../../mailbox/backup/limits.ts';
import { namespacesOf } from '../../../mailbox/pool-namespaces.ts';
import { NotNow, Task } from '../../../mailbox/task.ts';
import type { OpenPool } from '../../../pool/open-pool.ts';
import { deviceOf, type StoredRecord } from '../../../records/logs/device-log.ts';
import { entryId, recordPlace } from '../../../records/logs/entry-id.ts';
import { secondBodyOf } from '../../../records/logs/second-body.ts';
import type { RecordReader } from '../../../records/readers.ts';
import type { packBundle } from '../bundle-file.ts';
import { bytesOf } from '../file-chunks.ts';
import type { FolderRecords } from '../folder-records.ts';
import { IN_BACKUP, MANIFEST_BYTES_MAX } from '../limits.ts';
import { type EncryptedBundle, EncryptedBundles, streamOf } from './encrypted-bundles.ts';

/** A stream's name begins with this much of its device's id, by which that device finds the uploads that it has not finished. */
const DEVICE_BYTES = 16;
const RANDOM_BYTES = 16;
const SECRET_BYTES = 32;

export interface BackupBundle extends EncryptedBundle {
  /** The id that its record would have as an entry. */
  readonly id: string;
  /** The id of its stream. A record that was moved (REC-11) names the same one as its copy. */
  readonly key: string;
  /** This and the next one are hex. */
  readonly folder: string;
  readonly device: string;
  readonly hash: Bytes;
  readonly timeMs: number;
}

/** An upload that has begun. Given to `send` again, it goes on where it has failed. */
export type Upload = Pick<EncryptedBundle, 'name' | 'secret'>;

export class BackupBundles implements RecordReader {
  readonly streams: EncryptedBundles;
  readonly #openPool: OpenPool;
  readonly #records: FolderRecords;
  readonly #backup: BackupInPool;
  readonly #changed: () => void;
  /** By `id`. */
  readonly #known = new Map<string, BackupBundle>();
  /** The parcels that were known when the last look began. Only of these does the listing say that they are lost. */
  #looked = new WeakSet<BackupBundle>();
  readonly #sought = new WeakSet<BackupBundle>();
  /** The names (hex) of the uploads that may go on. */
  readonly #begun = new Set<string>();
  readonly #ending: Task;

  constructor(openPool: OpenPool, records: FolderRecords, changed: () => void) {
    this.#openPool = openPool;
    this.#records = records;
    this.#changed = changed;
    this.#backup = namespacesOf(openPool).backup;
    this.streams = new EncryptedBundles(openPool, this.#backup.backupSync.files.namespace);
    this.#ending = new Task(openPool.scope, () => this.#dropEnded());
  }

  /** The pool's backup. */
  get isOn(): boolean {
    return this.#backup.components.setting.isOn;
  }

  get isReachable(): boolean {
    const { isUsable, error } = this.#backup.backupSync;
    return isUsable && !['down', 'absent', 'paused'].includes(error ?? '');
  }

  /** Whether it refuses even records. */
  get isFull(): boolean {
    return ['full', 'atLimit'].includes(this.#backup.backupSync.error ?? '');
  }

  /** Whether this device has all records that wait on the servers, and so knows all parcels. */
  get isRead(): boolean {
    const openPool = this.#openPool;
    return (
      openPool.isRead &&
      this.#backup.backupSync.hasFetchedAll &&
      !namespacesOf(openPool).mail.isBehind()
    );
  }

  /** Whether `isNamed` has an answer. */
  get hasListedRecords(): boolean {
    return this.#backup.components.namespace.cursor !== undefined;
  }

  /** The size of the largest parcel. The last item of its head is not full. */
  get bytesMax(): number {
    const { offer } = this.#backup.components.service;
    return typeof offer === 'object' ? offer.fileBytesMax - BLOCK_BYTES : 0;
  }

  /** [BKP-19] As of the last look. Undefined before it, and if the servers do not say. */
  get lastFreeBytes(): number | undefined {
    return this.#backup.backupSync.files.namespace.freeBytes;
  }

  /** The bytes that folders may still add. Undefined if the servers do not say. */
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
    this.#looked = known;
  }

  wasLookedFor(bundle: BackupBundle): boolean {
    return this.#looked.has(bundle);
  }

  /** The oldest first. [REC-16] A removed device's parcel counts only within the end of its log. */
  all(folder?: string): readonly BackupBundle[] {
    const found = [...this.#known.values()].filter(
      (it) =>
        (folder ?? it.folder) === it.folder &&
        !this.#openPool.logs.isUnconfirmed(recordPlace(it.id)),
    );
    return [...new Map(found.map((it) => [it.key, it])).values()].sort(
      (a, b) => a.timeMs - b.timeMs,
    );
  }

  /**
   * [FOLD-24] The accounts with a listed parcel whose record is in a log that has yet to come. Only that record tells the folder. A
   * stream without a record proves nothing by itself, because its upload may have been interrupted.
   */
  awaitedAccounts(): readonly Bytes[] {
    const [{ logs, members, deps }, { components, backupSync }] = [this.#openPool, this.#backup];
    const short = new Set(components.fetcher.shortLogs().map(deviceOf));
    if (short.size === 0 && !components.index.hasLocked) return [];
    // A log that is here may still lack its end, as one that came in a welcome does.
    const open = new Set(
      components.index
        .logKeys()
        .filter((it) => logs.isSecond(it))
        .map(deviceOf),
    );
    const nowMs = deps.session.nowMs();
    // The log of a removed device may never come, so the wait for it has an end.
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
   * [FOLD-25] Whether the backup keeps its record, without which an empty device would not find it. The earlier records must be there
   * too, because a removal ends a log at its first gap. A time limit deletes whole items, and spares only the layer `headers`.
   */
  isNamed({ id }: BackupBundle): boolean {
    const [[log, seq], { logs, rules }] = [recordPlace(id), this.#openPool];
    const ranges = this.#backup.components.index
      .ofLog(log)
      .filter(({ layer }) => layer === 'headers' || rules.current.keptDays === 0)
      .flatMap(({ stream }) => stream.ranges);
    const isListed = (range: Range) => rangesWithout(range, ranges).length === 0;
    // Nobody could ever fill a gap that this device has too.
    return isListed([seq, seq + 1]) && isListed([0, Math.min(seq, logs.log(log)?.length ?? 0)]);
  }

  /** The records are listed only now and then, and so one that came from its author would seem to be lacking for some seconds. */
  listRecords(bundles: readonly BackupBundle[]): void {
    const fresh = bundles.filter((it) => !this.isOwn(it) && !this.#sought.has(it));
    for (const bundle of fresh) this.#sought.add(bundle);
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
      const [log, seq] = recordPlace(id);
      if (log === logKey && seq >= length && this.#known.delete(id)) this.#changed();
    }
  }

  begin(earlier?: Upload): Upload {
    const { random } = this.#openPool.deps.platform;
    const name = concatBytes(this.#namePrefix, random.bytes(RANDOM_BYTES));
    const upload = earlier ?? { name, secret: random.bytes(SECRET_BYTES) };
    this.#begun.add(toHex(upload.name));
    return upload;
  }

  /** What it has put goes with the next `dropUnfinished`. */
  giveUp({ name }: Upload): void {
    this.#begun.delete(toHex(name));
  }

  /** The record comes last, so it never names a parcel that was not whole. */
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

  /** The streams go first, because nobody can find them once their records are retracted. */
  async drop(bundles: readonly BackupBundle[]): Promise<void> {
    const keys = new Set(bundles.map(({ key }) => key));
    await this.streams.drop(bundles);
    const records = [...this.#known.values()].filter(({ key }) => keys.has(key));
    await Promise.all(records.map(({ id }) => this.#openPool.retract(id)));
  }

  /** Drops this device's streams that no record names: an upload was interrupted, or an `undo` has brought one back. */
  async dropUnfinished(): Promise<void> {
    if (!this.isRead || this.#backup.components.fetcher.hasGap) return;
    const [{ namespace }, { self }] = [this.#backup.backupSync.files, this.#openPool];
    const named = new Set([...this.#known.values()].map(({ key }) => key));
    const unfinished = [...namespace.streams.values()].filter(
      ({ id, account, name }) =>
        equalBytes(name.subarray(0, DEVICE_BYTES), this.#namePrefix) &&
        equalBytes(account, self.user[1]) &&
        !(named.has(id) || this.#begun.has(toHex(name))),
    );
    if (unfinished.length > 0) await namespace.dropStreams(unfinished);
  }

  /** Called whenever the pool may have changed. */
  check(): void {
    if (!this.#ending.isPending && this.#ended().length > 0) void this.#ending.run();
  }

  get #namePrefix(): Bytes {
    return this.#openPool.self.device.subarray(0, DEVICE_BYTES);
  }

  /** [FOLD-23] */
  #ended(): readonly BackupBundle[] {
    if (this.#known.size === 0 || !this.isReachable || !this.isRead || !this.#records.mayWrite)
      return [];
    const beforeMs = this.#openPool.deps.session.nowMs() - IN_BACKUP.endedMs;
    return [...this.#known.values()].filter(
      (it) => (this.#records.backupEndedMs(it.folder) ?? Infinity) < beforeMs && this.mayDrop(it),
    );
  }

  async #dropEnded(): Promise<void> {
    const ended = this.#ended();
    if (ended.length > 0) await this.drop(ended);
  }
}
