// [BOX-15] Reads and writes statuses, in which each device says what it has. A status serves as a receipt, and tells
// the other devices what to upload.

import { type Bytes, encodeCbor, equalBytes, signInput, toHex, utf8 } from '@rockpool/protocol';
import { MAILBOX_ITEM_LIFE_MAX_MS } from '@rockpool/protocol/limits';
import { taggedMac } from '@rockpool/protocol/mailbox';
import type { OpenPool } from '../pool/open-pool.ts';
import {
  type DeviceLog,
  deviceOf,
  type LogLength,
  type StoredRecord,
} from '../records/logs/device-log.ts';
import {
  decoded,
  type Status,
  signedStatusSchema,
  statusItemSchema,
  statusSchema,
  TAG_BYTES,
} from './forms.ts';
import { FOR_ALL } from './key-rules.ts';
import type { Keys } from './keys.ts';
import {
  STATUS_FAULTS_MAX,
  STATUS_FILES_MAX,
  STATUS_LOGS_MAX,
  STATUS_RENEWAL_MS,
} from './limits.ts';
import { allItemsOf, type Item, type Namespace, type Stream } from './namespace.ts';
import { type OldLogs, oldBeforeMs, oldLogsOf } from './old-logs.ts';
import type { Switch } from './switch.ts';

/** Describes another device's status as this device has read it. `logs` and the sets of files are keyed by tag (hex). */
export interface DeviceStatus {
  readonly ms: number;
  readonly logs: Map<
    string,
    { readonly length: number; readonly head: Bytes; readonly readable: number }
  >;
  /** [BOX-22] The users (hex) of whose old logs the other device has more records than this device has. */
  readonly ahead: Set<string>;
  readonly failed: ReadonlySet<string>;
  readonly has: ReadonlySet<string>;
  readonly wants: ReadonlySet<string>;
  readonly lacksBackup?: 1;
}

/** Lists the fields that the other mailbox components contribute to this device's status. */
export interface OwnStatusFields extends Pick<Status, 'failed' | 'has' | 'wants' | 'lacksBackup'> {
  readonly contradicting: readonly StoredRecord[];
  readonly hasGap: boolean;
}

/** The status assumed for a device that has no mailbox key yet, and so cannot have fetched anything. */
const WITHOUT_KEY: DeviceStatus = {
  ms: 0,
  logs: new Map(),
  ahead: new Set(),
  failed: new Set(),
  has: new Set(),
  wants: new Set(),
};
const NO_BYTES = new Uint8Array(0);

/** Returns the tag that names a log or the offer of a file. Without `secret`, every member can compute the tag. */
export function tagOf(name: string, secret: Bytes = NO_BYTES): Bytes {
  return taggedMac('mailbox', secret, utf8(`tag\0${name}`)).slice(0, TAG_BYTES);
}

export class Statuses {
  /** Keeps the statuses of the other devices. The map's keys are device ids in hex. */
  readonly all = new Map<string, DeviceStatus>();
  /** Keeps the stored records that contradict their author's status, by log key. */
  readonly #contradicting = new Map<string, StoredRecord>();
  readonly #openPool: OpenPool;
  readonly #namespace: Namespace;
  readonly #keys: Keys;
  /** Maps a stream id to the version that was read, and to the id of the key that is still needed to decrypt it, if any. */
  readonly #readVersions = new Map<string, { readonly version: number; readonly key?: Bytes }>();
  /** Maps a device id (hex) to the log lengths from its status that `count` has already reported to the pool. */
  readonly #reportedLengths = new Map<string, Map<string, number>>();
  /** Caches each log's tag (hex) by log key. */
  readonly #tags = new Map<string, string>();
  /** Caches the results of `oldLogsOf` by cutoff time, for the duration of one call of `read` or `count`. */
  readonly #oldLogsCache = new Map<number, ReadonlyMap<string, OldLogs>>();
  /** Remembers this device's status in the mailbox. `content` is encoded without the time. */
  #own: { readonly content: Bytes; readonly ms: number } | undefined;

  constructor(openPool: OpenPool, namespace: Namespace, keys: Keys) {
    this.#openPool = openPool;
    this.#namespace = namespace;
    this.#keys = keys;
  }

  /**
   * Only in a small pool do devices always publish a status. In a larger one they do so only when they lack something,
   * because otherwise every device would read hundreds of statuses after each message.
   */
  get isSmallPool(): boolean {
    return this.#openPool.recipients.all().size > 0;
  }

  /** Returns whether the status of `device` (hex) was read and verified. */
  hasOpened(device: string): boolean {
    return device === this.#openPool.deviceId ? this.#own !== undefined : this.all.has(device);
  }

  logTag(logKey: string): string {
    const tag = this.#tags.get(logKey) ?? toHex(tagOf(logKey));
    this.#tags.set(logKey, tag);
    return tag;
  }

  /** Reads the statuses that have changed, and returns the new statuses. */
  async read(wasSeen = (_: Stream) => false): Promise<readonly DeviceStatus[]> {
    const streams = this.#namespace.ofKind('status');
    const listed = new Set(streams.map(({ name }) => toHex(name)));
    for (const device of this.all.keys()) if (!listed.has(device)) this.all.delete(device);
    for (const id of this.#readVersions.keys())
      if (!this.#namespace.streams.has(id)) this.#readVersions.delete(id);
    if (!listed.has(this.#openPool.deviceId)) this.#own = undefined;
    const changed = streams.filter(({ id, version }) => {
      const read = this.#readVersions.get(id);
      return read?.version !== version || (read.key !== undefined && this.#keys.of(read.key));
    });
    const updates: DeviceStatus[] = [];
    this.#oldLogsCache.clear();
    for await (const [stream, [item]] of this.#namespace.readAll(changed)) {
      const status = item && (await this.#add(stream, item, wasSeen(stream)));
      if (status !== undefined) updates.push(status);
    }
    return updates;
  }

  async #add(stream: Stream, item: Item, wasSeen: boolean): Promise<DeviceStatus | undefined> {
    const { members, deps, ref, deviceId } = this.#openPool;
    const device = toHex(stream.name);
    const user = members.all().get(toHex(stream.account))?.entry.user;
    // In a large pool, a status from an unknown device is how the other devices learn that a member has a new device.
    if (user && members.device(device) === undefined) await deps.refreshChains(ref, user);
    const { lacks = [], sealed: encrypted } = decoded(item.data, statusItemSchema) ?? {};
    const key = encrypted && this.#keys.of(encrypted[0]);
    this.#readVersions.set(stream.id, {
      version: stream.version,
      ...(encrypted && !key && { key: encrypted[0] }),
    });
    const author = members.device(device);
    if (author === undefined || !equalBytes(author.user[1], stream.account)) return undefined;
    const [content, sig] =
      decoded(encrypted && (await key?.cipher.open(item, encrypted[1])), signedStatusSchema) ?? [];
    const status = decoded(content, statusSchema);
    const isSigned =
      content &&
      sig &&
      status &&
      equalBytes(status.pool, ref[1]) &&
      (await deps.platform.crypto.verifyP256(
        author.sign,
        signInput('mailboxstatus', content),
        sig,
      ));
    if (device === deviceId) {
      this.#own = isSigned ? { content: contentOf(status, lacks), ms: status.ms } : undefined;
      return undefined;
    }
    this.#keys.wrapper.onLacking(device, lacks, wasSeen);
    // Nothing can be concluded from a status that is encrypted with a key that this device lacks.
    if (encrypted !== undefined && !isSigned) return undefined;
    const read = isSigned ? deviceStatusOf(status) : WITHOUT_KEY;
    // A mailbox that was restored from a backup may have an older status than this device has already read.
    if (read.ms < (this.all.get(device)?.ms ?? 0)) return undefined;
    this.#fillInOldLogs(read);
    this.all.set(device, read);
    if (isSigned && status.contradicting.length > 0)
      await this.#openPool.peers.sync.receive(status.contradicting.map((record) => ({ record })));
    return read;
  }

  /**
   * [BOX-22] A status lists all of a person's old logs as one summary, under the tag of the user id. If this device's
   * copies of those logs match the summary, this replaces the summary with an entry for each log.
   */
  #fillInOldLogs({ ms, logs, ahead }: DeviceStatus): void {
    const { state } = this.#openPool.members;
    const beforeMs = oldBeforeMs(ms);
    ahead.clear();
    for (const user of [...state.members, ...(state.former ?? [])].map((it) => toHex(it.user[1]))) {
      const said = logs.get(this.logTag(user));
      if (said === undefined) continue;
      const all = this.#oldLogsCache.get(beforeMs) ?? oldLogsOf(this.#openPool, beforeMs, tagOf);
      this.#oldLogsCache.set(beforeMs, all);
      const stored = all.get(user);
      if (said.length > (stored?.total ?? 0)) ahead.add(user);
      if (stored === undefined || !equalBytes(stored.digest, said.head)) continue;
      logs.delete(this.logTag(user));
      for (const { key, length, head } of stored.logs) {
        const entry = { length, head: head.subarray(0, TAG_BYTES), readable: length };
        if (!logs.has(this.logTag(key))) logs.set(this.logTag(key), entry);
      }
    }
  }

  /**
   * Reports to the pool how much of each log every device has, just as a `vector` frame from that device would. Call
   * this after reading statuses, and again after fetching records.
   */
  async count(): Promise<void> {
    const { logs, members, entries, peers, programs } = this.#openPool;
    const stored = [...logs.logs()];
    this.#oldLogsCache.clear();
    for (const status of this.all.values()) this.#fillInOldLogs(status);
    for (const [device, status] of this.all) {
      if (members.isRemoved(device) || members.device(device)?.revocation !== undefined) continue;
      entries.copies.heardOf(device, status.ms);
      const counted = this.#reportedLengths.get(device) ?? new Map<string, number>();
      this.#reportedLengths.set(device, counted);
      const lengths: LogLength[] = [];
      for (const { key, length } of stored) {
        const said = status.logs.get(this.logTag(key));
        const readable = Math.min(said?.readable ?? 0, length);
        // [CLI-47] When a device announces that it was restored from a backup, the pool forgets what that device has.
        // The announcement may arrive after a newer status, so a forgotten length is reported again.
        const isCounted =
          readable === counted.get(key) && readable <= entries.holders.lengthOn(device, key);
        if (said === undefined || isCounted) continue;
        if (await this.#agrees(device, key, said)) lengths.push([key, readable]);
      }
      for (const [key, length] of lengths) counted.set(key, length);
      if (lengths.length === 0) continue;
      if (!programs.hasWithdrawn(device, status.ms)) entries.copies.onLengths(device, lengths);
      peers.deliveries.onStored(device, lengths);
    }
  }

  /**
   * Returns whether the last record of a log in the status of `device` matches this device's copy. Only the logs of
   * these two devices are compared; any other log is assumed to match.
   */
  async #agrees(
    device: string,
    logKey: string,
    said: { length: number; head: Bytes },
  ): Promise<boolean> {
    const { logs, deviceId } = this.#openPool;
    const isWrittenBy = (author: string) => logs.idsOf(author).includes(deviceOf(logKey));
    if (!isWrittenBy(deviceId) && !isWrittenBy(device)) return true;
    const [stored] = await logs.reader.readAt([[logKey, said.length - 1]]);
    if (stored === undefined) return !isWrittenBy(deviceId);
    const isSame = equalBytes(stored.id.subarray(0, TAG_BYTES), said.head);
    if (!isSame && isWrittenBy(device)) this.#contradicting.set(logKey, stored);
    return isSame;
  }

  /**
   * Returns whether any status shows records written by `device` (hex) that are not stored here. A status names logs
   * only by their tags, so an unknown log counts too: it could belong to `device`.
   */
  nameMoreOf(device: string): boolean {
    const stored = new Map(
      [...this.#openPool.logs.logs()].map((log) => [this.logTag(log.key), log]),
    );
    const isLonger = ([tag, { readable }]: [string, { readonly readable: number }]) => {
      const log = stored.get(tag);
      return readable > (log?.length ?? 0) && (log === undefined || deviceOf(log.key) === device);
    };
    const isInUse = (id: string) => this.#openPool.device(id) !== undefined;
    const user = this.#openPool.authors.userOf(device) ?? '';
    return [...this.all].some(
      ([id, { logs, ahead }]) => isInUse(id) && (ahead.has(user) || [...logs].some(isLonger)),
    );
  }

  /**
   * Returns true unless the other devices' statuses show that this device has all records that its person has written.
   * Some can be missing because mail expires after 30 days, or because this device was restored from a backup.
   */
  mayLackOwn(): boolean {
    const { members, logs, userId } = this.#openPool;
    const devices = members.all().get(userId)?.devices ?? new Map();
    const statuses = [...this.all.values()];
    const isShort = ({ key, length }: { key: string; length: number }) =>
      devices.has(deviceOf(key)) &&
      statuses.some((it) => (it.logs.get(this.logTag(key))?.readable ?? 0) > length);
    const lacksOld = statuses.some(({ ahead }) => ahead.has(userId));
    return statuses.length === 0 || lacksOld || [...logs.logs()].some(isShort);
  }

  /**
   * Returns how many records of a log the status's device has. If that device's records differ from this device's, none
   * of them count.
   */
  lengthIn(device: string, status: DeviceStatus, logKey: string): number {
    const { members, authors } = this.#openPool;
    const said = status.logs.get(this.logTag(logKey));
    // A status only summarises old logs. If the other device has more of them in total, it counts as lacking nothing
    // for now. Once it has uploaded them for this device, the two can be compared.
    const isAhead =
      status.ahead.has(authors.userOf(deviceOf(logKey)) ?? '') &&
      (members.device(deviceOf(logKey))?.entry.expiry ?? Infinity) < oldBeforeMs(status.ms);
    const readable = said?.readable ?? (isAhead ? Infinity : 0);
    const isOwn = this.#openPool.logs.idsOf(this.#openPool.deviceId).includes(deviceOf(logKey));
    return isOwn
      ? Math.min(readable, this.#reportedLengths.get(device)?.get(logKey) ?? 0)
      : readable;
  }

  /**
   * Uploads this device's status if it has changed or is about to expire. Until the mailbox is known to be on, the
   * encrypted part is left out, and the status only lists the keys that this device lacks.
   */
  async write(
    update: OwnStatusFields,
    { isOn: mayEncrypt, lacksProof }: Pick<Switch, 'isOn' | 'lacksProof'>,
  ): Promise<void> {
    const { deps, self } = this.#openPool;
    const lacks = this.#keys.lacking().slice(0, STATUS_FAULTS_MAX);
    const status = this.#compose(update);
    const needs =
      lacks.length + status.failed.length + status.wants.length + status.contradicting.length;
    const stream = this.#namespace.own('status', self.device);
    if (!this.isSmallPool && needs === 0 && !update.hasGap) {
      if (stream !== undefined) await this.#namespace.drop([allItemsOf(stream)]);
      return;
    }
    const content = contentOf(status, lacks);
    const isThere = stream && this.#own && status.ms < this.#own.ms + STATUS_RENEWAL_MS;
    if (
      (isThere && equalBytes(this.#own?.content ?? NO_BYTES, content)) ||
      !(mayEncrypt || lacksProof || lacks.length > 0)
    )
      return;
    const place = { kind: 'status', name: self.device, from: 0, to: 1 } as const;
    const key = mayEncrypt ? await this.#keys.forEncryption(FOR_ALL) : undefined;
    const encoded = encodeCbor(status);
    const signed = encodeCbor([encoded, await deps.sign(signInput('mailboxstatus', encoded))]);
    const encrypted = key && [key.id, await key.cipher.encrypt(place, [signed])];
    if (key !== undefined) this.#keys.checkEncryption([key]);
    await this.#namespace.put([
      {
        ...place,
        lifeMs: MAILBOX_ITEM_LIFE_MAX_MS,
        data: encodeCbor({ v: 1, lacks, sealed: encrypted }),
      },
    ]);
    this.#own = { content, ms: status.ms };
  }

  #compose({ failed, has, wants, contradicting, lacksBackup }: OwnStatusFields): Status {
    const { ref, deps } = this.#openPool;
    const ms = Math.max(Math.floor(deps.session.nowMs()), (this.#own?.ms ?? 0) + 1);
    return {
      v: 1,
      pool: ref[1],
      ms,
      logs: this.#entriesAt(ms),
      failed: failed.slice(0, STATUS_FAULTS_MAX),
      contradicting: [...contradicting, ...this.#contradicting.values()]
        .slice(0, STATUS_FAULTS_MAX)
        .map(({ wire }) => wire.record),
      has: has.slice(0, STATUS_FILES_MAX),
      wants: wants.slice(0, STATUS_FILES_MAX),
      ...(lacksBackup && { lacksBackup }),
    };
  }

  /** [BOX-22] Each person's old logs are replaced by one summary. */
  #entriesAt(ms: number): Status['logs'] {
    const { logs } = this.#openPool;
    const awaited = logs.missingBodies.firstAwaited();
    const old = [...oldLogsOf(this.#openPool, oldBeforeMs(ms), tagOf)];
    const oldKeys = new Set(old.flatMap(([, it]) => it.logs.map(({ key }) => key)));
    const isSummed = ({ key }: DeviceLog) => oldKeys.has(key) && !awaited.has(key);
    const stored = [...logs.logs()]
      .filter(({ length }) => length > 0)
      .sort((a, b) => (a.key < b.key ? -1 : 1));
    const entryOf = ({ key, length, head }: DeviceLog) => {
      const readable = Math.min(logs.confirmedLength(key), awaited.get(key) ?? length);
      return [tagOf(key), length, head.slice(0, TAG_BYTES), readable] as const;
    };
    return [
      ...old.map(([user, { total, digest }]) => [tagOf(user), total, digest, 0] as const),
      ...stored.filter((log) => !isSummed(log)).map(entryOf),
    ].slice(0, STATUS_LOGS_MAX);
  }
}

function contentOf(status: Status, lacks: readonly Bytes[]): Bytes {
  return encodeCbor([{ ...status, ms: 0 }, lacks]);
}

function deviceStatusOf({ ms, logs, failed, has, wants, lacksBackup }: Status): DeviceStatus {
  const setOf = (tags: readonly Bytes[]) => new Set(tags.map(toHex));
  return {
    ms,
    logs: new Map(
      logs.map(([tag, length, head, readable]) => [toHex(tag), { length, head, readable }]),
    ),
    ahead: new Set(),
    failed: setOf(failed),
    has: setOf(has),
    wants: setOf(wants),
    ...(lacksBackup && { lacksBackup }),
  };
}
