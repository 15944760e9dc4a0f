// Turns a pool's records and joins into its entries, its name, and the names of its people.

import {
  decodeRecordBody,
  FLAG_SHOWN,
  type Ref,
  type StoredLink,
  toHex,
  type VectorEntry,
} from '@rockpool/protocol';
import type { Entry, FileEntry } from '../entry-view.ts';
import { type HeldRecord, shownTime } from '../messages/device-log.ts';
import type { PoolLogs } from '../messages/pool-logs.ts';
import { secondBodyOf } from '../messages/second-body.ts';
import { isOffer, keyOf, markStored, Timeline, type TimelineItem } from '../messages/timeline.ts';
import type { Account } from '../store/account.ts';
import { DeviceNames } from './device-names.ts';
import { entryId, recordPlace } from './entry-id.ts';
import { EntryWindow } from './entry-window.ts';
import { RecordHolders } from './holders.ts';
import type { IgnoredPeople } from './ignored-people.ts';
import { membershipItem } from './membership-change.ts';
import type { People } from './people.ts';
import { PoolFiles } from './pool-files.ts';
import { PoolNames } from './pool-names.ts';
import type { PoolRoomHost } from './pool-room-host.ts';
import { PushRecords } from './push-records.ts';
import type { Rename } from './renames.ts';

export interface PoolEntriesHost
  extends Pick<PoolRoomHost, 'platform' | 'writer' | 'swarm' | 'entriesShown'> {
  readonly pool: Ref;
  readonly self: Account;
  logs(): PoolLogs;
  /** The member who owns the device (hex). */
  userOf(device: string): Ref | undefined;
  readonly ignored: IgnoredPeople;
  /** The newest id of a device (hex), if it is still in use. */
  deviceInUse(device: string): string | undefined;
  /** Whether this device (hex) is a recipient of the person's files. */
  isRecipient(device: string): boolean;
  /** A user's (hex) name has changed. */
  renamed(user: string): void;
  changed(): void;
  /** Older records could not be read from the store. */
  failed(): void;
}

export class PoolEntries {
  readonly files: PoolFiles;
  readonly deviceNames: DeviceNames;
  readonly push = new PushRecords();
  readonly window: EntryWindow;
  readonly #host: PoolEntriesHost;
  readonly #selfUser: string;
  readonly #holders: RecordHolders;
  readonly #names: PoolNames;
  readonly #timeline: Timeline;
  /** The file entries of the timeline. */
  readonly #fileEntries = new Timeline<FileEntry>();
  /** Users whose entries still have their former names. */
  readonly #renamed = new Set<string>();
  #isAddingStored = false;
  #linksRead = 0;

  constructor(host: PoolEntriesHost) {
    this.#host = host;
    const { platform, writer, pool, self, deviceInUse } = host;
    this.#selfUser = toHex(self.user[1]);
    this.window = new EntryWindow({
      size: host.entriesShown,
      lengthOf: (logKey) => this.#lengthOf(logKey),
      read: (logKey, from, to) => host.logs().reader.readAndShow(logKey, from, to),
      changed: host.changed,
      failed: host.failed,
    });
    this.#timeline = this.window.timeline;
    this.#holders = new RecordHolders({
      platform,
      writer,
      pool: pool[1],
      self: self.device,
      deviceInUse,
    });
    this.#names = new PoolNames({
      userOf: (device) => this.#userOf(toHex(device)),
      onRenamed: (user) => {
        this.#renamed.add(user);
        host.renamed(user);
      },
      show: (rename) => this.#showRename(rename),
    });
    this.deviceNames = new DeviceNames((device) => {
      const user = this.#userOf(device);
      if (user !== undefined) host.renamed(user);
    });
    this.files = new PoolFiles({
      pool: toHex(pool[1]),
      swarm: host.swarm,
      nameOf: (user) => this.people.person(user).name,
      deviceInUse,
      isRecipient: host.isRecipient,
      show: (entryId, transfer) => this.#showTransfer(entryId, transfer),
    });
  }

  /** Loads what is known before the records are read. */
  load(): Promise<void> {
    return this.#holders.load();
  }

  save(): void {
    this.#holders.save();
  }

  get people(): People {
    return this.#names.people;
  }

  get poolName(): string | undefined {
    return this.#names.poolName;
  }

  /** The newest entries, up to the number that is shown. */
  newest(): readonly Entry[] {
    return this.window.newest();
  }

  fileEntries(): readonly FileEntry[] {
    return this.#fileEntries.newest(this.#fileEntries.length);
  }

  /** Finds messages only while they are among the newest. */
  find(id: string): Entry | undefined {
    return this.#timeline.find(id);
  }

  /** Adds a new record. Returns its entry, if its kind has one, also if that is too old to be shown. */
  add(record: HeldRecord, wasEarly: boolean): Entry | undefined {
    this.#addNames([record], false);
    return this.addEarly(record, !wasEarly);
  }

  /** Adds a record that is not stored yet. A name in it counts once it is. */
  addEarly(record: HeldRecord, isNew = true): Entry | undefined {
    const item = this.messageOf(record) ?? this.#offerOf(record);
    this.#insert(item === undefined ? [] : [item]);
    if (item !== undefined && isNew) this.window.onArrived(item);
    return item?.entry;
  }

  /** Adds records from the store, unless their entries are here. */
  addStored(records: readonly HeldRecord[]): void {
    this.#addNames(records, true);
    const isNew = ({ logKey, header }: HeldRecord) => !this.find(entryId(logKey, header.seq));
    const items = [
      ...new Map(records.map((it) => [entryId(it.logKey, it.header.seq), it])).values(),
    ]
      .filter(isNew)
      .flatMap((record) => this.messageOf(record) ?? this.#offerOf(record) ?? []);
    this.#insert(items.map(markStored));
  }

  #insert(items: readonly TimelineItem[]): void {
    this.window.insert(items);
    this.#fileEntries.insertAll(items.filter(isOffer));
    this.#host.changed();
  }

  remove(record: HeldRecord): void {
    this.#names.remove(record);
    this.#remove([entryId(record.logKey, record.header.seq)]);
  }

  /** Removes the entries of a log from seq `length` on. */
  cut(logKey: string, length: number): void {
    this.#names.cut(logKey, length);
    const ids = this.#timeline.items().map(({ entry }) => entry.id);
    this.#remove(
      ids.filter((id) => {
        const [key, seq] = recordPlace(id);
        return key === logKey && seq >= length;
      }),
    );
  }

  #remove(ids: readonly string[]): void {
    for (const id of ids) {
      this.#timeline.remove(id);
      this.#fileEntries.remove(id);
      this.files.remove(id);
    }
    // Afterwards, because an entry that is replaced comes back at once.
    void Promise.resolve().then(() => this.window.fill());
    this.#host.changed();
  }

  /** Adds what is new in the pool's chain. */
  addChainLinks(links: readonly StoredLink[], wasStored: boolean): void {
    for (const link of links.slice(this.#linksRead)) {
      const item = membershipItem(link, this.people, this.#selfUser);
      if (item !== undefined) this.window.insert([wasStored ? markStored(item) : item]);
    }
    this.#linksRead = links.length;
  }

  /** Updates which records a device stores. */
  updateHolders(device: string, entries: readonly VectorEntry[]): void {
    // If more records are concerned than there are entries, it is faster to go through those.
    let stepsLeft = this.#timeline.length;
    this.#holders.update(device, entries, (logKey, from, to) => {
      const end = Math.min(to, this.#lengthOf(logKey));
      stepsLeft -= Math.max(0, end - from);
      for (let seq = from; seq < end && stepsLeft >= 0; seq++) {
        this.#update(entryId(logKey, seq), this.#recount);
      }
      this.#host.changed();
    });
    if (stepsLeft < 0) this.#recountAll();
  }

  /** Counts again where the entries are, if a device renewed its keys or is not in use any more. */
  devicesChanged(): void {
    if (this.#holders.devicesChanged()) this.#recountAll();
  }

  #recountAll(): void {
    this.#timeline.updateAll(this.#recount);
    this.#fileEntries.updateAll(this.#recount);
  }

  readonly #recount = <E extends Entry>(entry: E): E => {
    if (entry.deviceId === '') return entry;
    const heldByOthers = this.#holders.count(...recordPlace(entry.id));
    return entry.heldByOthers === heldByOthers ? entry : { ...entry, heldByOthers };
  };

  /** The greatest length of this device's log on another device. */
  lengthsElsewhere(device: string): readonly (readonly [logKey: string, length: number])[] {
    return this.#holders.lengthsElsewhere(device);
  }

  isHeldBy(device: string, id: string): boolean {
    return this.#holders.has(device, ...recordPlace(id));
  }

  lengthElsewhere(logKey: string): number {
    return this.#holders.lengthElsewhere(logKey);
  }

  #lengthOf(logKey: string): number {
    return this.#host.logs().log(logKey)?.length ?? 0;
  }

  #userOf(device: string): string | undefined {
    const user = this.#host.userOf(device);
    return user && toHex(user[1]);
  }

  /** The entry of a text, or of a kind that only a newer version can show. Changes nothing. */
  messageOf(record: HeldRecord): TimelineItem | undefined {
    const { header, wire } = record;
    if (header.flags !== undefined) {
      const isShown = header.flags % 2 === FLAG_SHOWN && secondBodyOf(record)?.kind === 'unknown';
      const base = isShown && this.#baseOf(record);
      return base ? { key: base.key, entry: { ...base.entry, kind: 'unreadable' } } : undefined;
    }
    const body =
      header.kind === 'text' ? wire.body && decodeRecordBody('text', wire.body) : undefined;
    const base = body?.ok && this.#baseOf(record);
    if (!base) return undefined;
    return { key: base.key, entry: { ...base.entry, kind: 'text', text: body.value.text } };
  }

  #offerOf(record: HeldRecord): TimelineItem | undefined {
    const { header, wire } = record;
    if (header.flags !== undefined || header.kind !== 'file') return undefined;
    const body = wire.body && decodeRecordBody('file', wire.body);
    const base = this.#baseOf(record);
    if (!body?.ok || base === undefined) return undefined;
    const { root, name, size, type: mediaType } = body.value;
    const { id, author } = base.entry;
    const transfer = this.files.add(id, root, size, !this.#host.ignored.isBlocked(author.userId));
    return {
      key: base.key,
      entry: { ...base.entry, kind: 'file', name, size, mediaType, transfer },
    };
  }

  /** What the entries of all records have. Undefined if the author is unknown. */
  #baseOf(record: HeldRecord) {
    const { logKey, header } = record;
    const key = keyOf(record);
    const user = this.#userOf(key.device);
    if (user === undefined) return undefined;
    const entry = {
      id: entryId(logKey, header.seq),
      author: this.people.person(user),
      deviceId: key.device,
      mine: user === this.#selfUser,
      timeMs: shownTime(record).ms,
      heldByOthers: this.#holders.count(logKey, header.seq),
    };
    return { key, entry };
  }

  #addNames(records: readonly HeldRecord[], wasStored: boolean): void {
    this.#isAddingStored = wasStored;
    for (const record of records) {
      this.#names.add(record);
      this.deviceNames.add(record);
      this.push.add(record);
    }
    this.#isAddingStored = false;
    if (this.#renamed.size > 0) this.#renamePeople(this.#renamed);
    this.#renamed.clear();
  }

  #showRename({ record: { id, user, key, name }, nameBefore }: Rename): void {
    this.#timeline.remove(id);
    if (nameBefore === undefined) return;
    const base = {
      id,
      author: this.people.person(user),
      deviceId: key.device,
      mine: user === this.#selfUser,
      timeMs: key.ms,
      heldByOthers: 0,
    };
    const item = { key, entry: { ...base, kind: 'renamed' as const, name, nameBefore } };
    this.window.insert([this.#isAddingStored ? markStored(item) : item]);
  }

  /** Shows the new names of these users in all entries. */
  #renamePeople(users: ReadonlySet<string>): void {
    const rename = <E extends Entry>(entry: E): E => {
      const { userId } = entry.author;
      return users.has(userId) ? { ...entry, author: this.people.person(userId) } : entry;
    };
    this.#timeline.updateAll((entry) => {
      const by = entry.kind === 'membership' ? entry.by : undefined;
      const renamed = rename(entry);
      if (by === undefined || !users.has(by.userId)) return renamed;
      return { ...renamed, by: { ...this.people.person(by.userId), isMe: by.isMe } };
    });
    this.#fileEntries.updateAll(rename);
    this.files.showSources();
  }

  #showTransfer(entryId: string, transfer: FileEntry['transfer']): void {
    this.#update(entryId, (entry) => (entry.kind === 'file' ? { ...entry, transfer } : entry));
    this.#host.changed();
  }

  #update(id: string, change: (entry: Entry) => Entry): void {
    if (!this.#timeline.update(id, change)) return;
    const changed = this.#timeline.find(id);
    if (changed?.kind === 'file') this.#fileEntries.update(id, () => changed);
  }
}
