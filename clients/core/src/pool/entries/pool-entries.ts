// Turns a pool's records and joins into its entries, its name, and the names of its people.

import { type Ref, toHex } from '@rockpool/protocol';
import { fileId } from '../../blocks/files/shared-file.ts';
import { PushRecords } from '../../features/notifications/push-records.ts';
import type { PoolChain } from '../../identity/chains/held-chain.ts';
import { type HeldRecord, type LogLength, logKeyOf } from '../../records/logs/device-log.ts';
import { entryId, recordPlace } from '../../records/logs/entry-id.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { isOffer, markStored, Timeline, type TimelineItem } from '../../records/timeline.ts';
import type { Entry, FileEntry, TextEntry } from '../../view/entries.ts';
import { RecordHolders } from '../delivery/holders.ts';
import { DeviceNames } from '../members/device-names.ts';
import { membershipItem } from '../members/membership-change.ts';
import { type People, withNames } from '../members/people.ts';
import { PoolNames } from '../members/pool-names.ts';
import type { Rename } from '../members/renames.ts';
import type { EntryMarks } from '../notes/entry-marks.ts';
import { isTextOrFile } from '../notes/marked-entry.ts';
import type { StoredMessages } from '../notes/stored-messages.ts';
import type { PoolRoomHost } from '../pool-room-host.ts';
import { EntryWindow } from './entry-window.ts';
import { MessageItems, type MessageItemsHost } from './message-items.ts';
import { PoolFiles } from './pool-files.ts';

export interface PoolEntriesHost
  extends MessageItemsHost,
    Pick<PoolRoomHost, 'platform' | 'writer' | 'swarm' | 'entriesShown'> {
  readonly pool: Ref;
  /** Nothing older needs to be read. */
  startMs(): number;
  /** Whether this device (hex) is a recipient of the person's files. */
  isRecipient(device: string): boolean;
  /** A user's (hex) name has changed. */
  memberChanged(user: string): void;
  /** Called when this device has decrypted a whisper that has just arrived or been written. */
  onWhisper(entry: Entry): void;
  /** Called when a whispered file is offered or requested, so that this device connects to its author. */
  onAwaited(): void;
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
  readonly #items: MessageItems;
  readonly #timeline: Timeline;
  /** The file entries of the timeline. */
  readonly #fileEntries = new Timeline<FileEntry>();
  readonly #whisperedTexts = new Set<string>();
  /** Users whose entries still have their former names. */
  readonly #renamed = new Set<string>();
  #isAddingStored = false;
  #linksRead = 0;

  constructor(host: PoolEntriesHost) {
    this.#host = host;
    const { platform, writer, pool, self, deviceInUse, authors } = host;
    this.#selfUser = toHex(self.user[1]);
    this.window = new EntryWindow({
      size: host.entriesShown,
      lengthOf: (logKey) => this.#lengthOf(logKey),
      read: (logKey, from, to) => host.logs().reader.showOlder(logKey, from, to),
      startMs: host.startMs,
      onDropped: (id) => this.#items.remove(id),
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
      userOf: (device) => authors.userOf(toHex(device)),
      onRenamed: (user) => {
        this.#renamed.add(user);
        host.memberChanged(user);
      },
      show: (rename) => this.#showRename(rename),
    });
    this.deviceNames = new DeviceNames((device) => {
      const user = authors.userOf(device);
      if (user !== undefined) host.memberChanged(user);
    });
    this.files = new PoolFiles({
      pool: toHex(pool[1]),
      self: this.#selfUser,
      swarm: host.swarm,
      onAwaited: host.onAwaited,
      nameOf: (user) =>
        authors.isMember(user) || this.people.tag(user) ? this.people.person(user).name : undefined,
      deviceInUse,
      isRecipient: host.isRecipient,
      userOf: (device) => authors.userOf(device),
      show: (entryId, transfer) => this.#showTransfer(entryId, transfer),
    });
    this.#items = new MessageItems(host, {
      people: this.people,
      files: this.files,
      holders: this.#holders,
      window: this.window,
      update: (id, change) => this.#update(id, change),
      addWhisper: (item, isNew) => this.#addWhisper(item, isNew),
      recountWhispers: () => this.recountWhispers(),
    });
  }

  get marks(): EntryMarks {
    return this.#items.marks;
  }

  get stored(): StoredMessages {
    return this.#items.stored;
  }

  /** Resolves once the whispers among the records so far are entries. */
  get opened(): Promise<void> {
    return this.#items.opened;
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

  whisperedTexts(): readonly TextEntry[] {
    return [...this.#whisperedTexts].map((id) => this.find(id)).filter((it) => it?.kind === 'text');
  }

  /** Finds texts only while they are among the newest. */
  find(id: string): Entry | undefined {
    this.marks.refresh();
    return this.#timeline.find(id);
  }

  /** Adds a new record. Returns its entry, if its kind has one, also if that is too old to be shown. */
  add(record: HeldRecord, wasEarly: boolean): Entry | undefined {
    this.#addNames([record], false);
    this.#addMoved(record);
    this.#items.addWhisper(record, true);
    return this.addEarly(record, !wasEarly);
  }

  /** Adds a record that is not stored yet. A name or a whisper in it counts once it is. */
  addEarly(record: HeldRecord, isNew = true): Entry | undefined {
    this.marks.addRecord(record);
    const item = this.#isShown(record) ? undefined : this.#items.add(record);
    this.#insert(item === undefined ? [] : [item]);
    if (item !== undefined && isNew) this.window.onArrived(item);
    return item?.entry;
  }

  /** Adds records from the store, unless their entries are here. */
  addStored(records: readonly HeldRecord[]): void {
    this.#addNames(records, true);
    for (const record of records) this.marks.addRecord(record);
    const byId = new Map(records.map((it) => [entryId(it.logKey, it.header.seq), it]));
    const unknown = [...byId.values()].filter((record) => !this.#isShown(record));
    for (const record of unknown) this.#items.addWhisper(record, false);
    this.#insert(unknown.flatMap((record) => this.#items.add(record) ?? []).map(markStored));
  }

  #isShown({ logKey, header }: HeldRecord): boolean {
    return this.#timeline.has(entryId(logKey, header.seq));
  }

  #addWhisper(item: TimelineItem, isNew: boolean): void {
    if (item.entry.kind === 'text') this.#whisperedTexts.add(item.entry.id);
    this.#insert([isNew ? item : markStored(item)]);
    if (!isNew) return;
    this.window.onArrived(item);
    this.#host.onWhisper(item.entry);
  }

  /** [REC-11] The copies may be shown before this device learns their former ids. */
  #addMoved(record: HeldRecord): void {
    const body = record.header.kind === 'moved' ? secondBodyOf(record) : undefined;
    if (body?.kind !== 'moved') return;
    const logKey = logKeyOf(record.header.device, body.to[0]);
    for (const [at, id] of body.from.entries()) {
      this.marks.onMoved(entryId(logKey, body.to[1] + at), toHex(id));
    }
  }

  #insert(items: readonly TimelineItem[]): void {
    this.window.insert(items);
    this.#fileEntries.insertAll(items.filter(isOffer));
    this.#host.changed();
  }

  remove(record: HeldRecord): void {
    this.#names.remove(record);
    this.#showNewNames();
    this.marks.removeRecord(record, toHex(record.id));
    this.#remove([entryId(record.logKey, record.header.seq)]);
  }

  /** The body of a record is being deleted. Deletes its file too, once `ready` says that all other offers are known. */
  async deleteFileOf(record: HeldRecord, ready: () => Promise<unknown>): Promise<void> {
    const offer = await this.#items.offerIn(record);
    if (offer === undefined) return;
    await ready();
    await this.files.withdraw(fileId(offer.root, offer.size), offer.whispered);
  }

  /** Removes the entries of a log from seq `length` on. */
  cut(logKey: string, length: number): void {
    this.#names.cut(logKey, length);
    this.#showNewNames();
    this.#items.cut(logKey, length);
    const ids = this.#timeline.items().map(({ entry }) => entry.id);
    this.#remove(
      ids.filter((id) => {
        const [key, seq] = recordPlace(id);
        return key === logKey && seq >= length;
      }),
    );
  }

  /** Removes expired messages at once, because deleting a long history takes minutes. */
  removeBefore(timeMs: number): void {
    const newer = this.#timeline.countSince(timeMs);
    const old = this.#timeline.items(0, this.#timeline.length - newer).map(({ entry }) => entry);
    const expired = old.filter((entry) => isTextOrFile(entry) || entry.kind === 'retracted');
    if (expired.length === 0) return;
    // A new rule outdates all marks, and an entry that leaves with outdated marks is read again.
    this.marks.refresh();
    this.#remove(expired.map(({ id }) => id));
  }

  #remove(ids: readonly string[]): void {
    for (const id of ids) {
      this.#timeline.remove(id);
      this.#fileEntries.remove(id);
      this.#whisperedTexts.delete(id);
      this.#items.remove(id);
      this.files.remove(id);
    }
    // Afterwards, because an entry that is replaced comes back at once.
    void Promise.resolve().then(() => this.window.fill());
    this.#host.changed();
  }

  /** Adds what is new in the pool's chain. */
  addChainLinks(chain: PoolChain, wasStored: boolean): void {
    for (; this.#linksRead < chain.links.length; this.#linksRead++) {
      const item = membershipItem(chain, this.#linksRead, this.people, this.#selfUser);
      if (item !== undefined) this.window.insert([wasStored ? markStored(item) : item]);
    }
  }

  /** Updates which records a device stores. */
  updateHolders(device: string, lengths: readonly LogLength[]): void {
    // If more records are concerned than there are entries, it is faster to go through those.
    let stepsLeft = this.#timeline.length;
    let isSecondHeld = false;
    const [openingLog, openingSeq = -1] = this.#host.rules.opened ?? [];
    this.#holders.update(device, lengths, (logKey, from, to) => {
      const end = Math.min(to, this.#lengthOf(logKey));
      stepsLeft -= Math.max(0, end - from);
      // The device may count for all earlier messages now.
      if (logKey === openingLog && from <= openingSeq && openingSeq < to) stepsLeft = -1;
      for (let seq = from; seq < end && stepsLeft >= 0; seq++) {
        this.#update(entryId(logKey, seq), this.#items.recount);
      }
      isSecondHeld ||= this.#host.logs().isSecond(logKey);
      this.#host.changed();
    });
    if (stepsLeft < 0) this.#recountAll();
    if (!isSecondHeld) return;
    this.marks.outdateUnreached();
    // The device may have got a grant.
    if (this.#host.whispers.readers.hasGrants) this.recountWhispers();
  }

  /** Counts again where the entries are, if a device renewed its keys or is not in use any more. */
  devicesChanged(): void {
    this.marks.outdateUnreached();
    if (this.#holders.devicesChanged()) this.#recountAll();
    else this.recountWhispers();
  }

  onRulesChanged(): void {
    this.marks.outdateAll();
    this.#recountAll();
  }

  #recountAll(): void {
    this.#timeline.updateAll(this.#items.recount);
    this.#fileEntries.updateAll(this.#items.recount);
  }

  /** There is news of who has this person's whispers. */
  recountWhispers(): void {
    const files = this.fileEntries().filter(({ whisperTo }) => whisperTo !== undefined);
    for (const id of [...this.#whisperedTexts, ...files.map((file) => file.id)]) {
      this.#update(id, this.#items.recount);
    }
  }

  /** The greatest length of this device's log on another device. */
  lengthsElsewhere(device: string): readonly LogLength[] {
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

  #addNames(records: readonly HeldRecord[], wasStored: boolean): void {
    this.#isAddingStored = wasStored;
    for (const record of records) {
      this.#names.add(record);
      this.deviceNames.add(record);
      this.push.add(record);
    }
    this.#isAddingStored = false;
    this.#showNewNames();
  }

  #showNewNames(): void {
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
    const rename = <E extends Entry>(entry: E): E => withNames(entry, users, this.people);
    this.#timeline.updateAll(rename);
    this.#fileEntries.updateAll(rename);
    this.marks.onRenamed();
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
