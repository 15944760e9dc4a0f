// Turns a pool's records and joins into its entries, its name, and the names of its people.

import { type Bytes, equalRefs, type Ref, toHex } from '@rockpool/protocol';
import type { WhisperContent } from '@rockpool/protocol/conversation';
import { logOf } from '../../base/log.ts';
import type { Platform } from '../../base/ports.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';
import { fileId } from '../../blocks/files/shared-file.ts';
import type { Swarm } from '../../blocks/files/swarm.ts';
import type { Account } from '../../identity/account.ts';
import type { PoolChain } from '../../identity/chains/stored-chain.ts';
import { logKeyOf, type StoredRecord } from '../../records/logs/device-log.ts';
import { entryId, positionOfEntry } from '../../records/logs/entry-id.ts';
import type { PoolLogs } from '../../records/logs/pool-logs.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import {
  isOffer,
  keyOf,
  markStored,
  Timeline,
  type TimelineItem,
  type TimelineKey,
} from '../../records/timeline.ts';
import { letsWrite } from '../../view/default-rules.ts';
import type { Entry, FileEntry, Id, TextEntry } from '../../view/entries.ts';
import { RecordHolders } from '../delivery/holders.ts';
import type { IgnoredPeople } from '../members/ignored-people.ts';
import type { Members } from '../members/members.ts';
import { membershipItem } from '../members/membership-change.ts';
import { type People, withNames } from '../members/people.ts';
import { PoolNames } from '../members/pool-names.ts';
import type { RecordAuthors } from '../members/record-authors.ts';
import type { Origin } from '../relations/aggregate-entry.ts';
import { isTextOrFile } from '../relations/aggregate-entry.ts';
import { EntryAggregations } from '../relations/entry-aggregations.ts';
import { StoredMessages } from '../relations/stored-messages.ts';
import type { Keeping } from '../rules/keeping.ts';
import type { Rules } from '../rules/rules.ts';
import { EntryCopies } from './entry-copies.ts';
import { EntryWindow } from './entry-window.ts';
import { PoolFiles } from './pool-files.ts';
import type { PrivateMessages } from './private-messages.ts';
import type { BareEntry, RecordEntriesDeps } from './record-entries.ts';
import { bareEntry, retractedEntry, unreadableEntry, whisperEntry } from './record-entries.ts';
import { RenameLines } from './rename-lines.ts';
import { SettingLines } from './setting-lines.ts';

export interface PoolEntriesDeps {
  readonly platform: Platform;
  readonly writer: RowWriter;
  readonly swarm: Swarm;
  readonly pool: Ref;
  readonly self: Account;
  /** The number of entries in the view, and the maximum that `showOlder` adds. */
  readonly entriesShown: number;
  entriesUnshown(): number;
  readonly members: Members;
  readonly authors: RecordAuthors;
  readonly ignored: IgnoredPeople;
  readonly rules: Rules;
  readonly keeping: Keeping;
  logs(): PoolLogs;
  privateMessages(): PrivateMessages | undefined;
  nowMs(): number;
  changed(): void;
  /** Called when the name of a user (hex id) has changed. */
  memberChanged(user: string): void;
  /** Called when this device has decrypted a whisper that has just arrived or been written. */
  onPrivateMessage(entry: Entry): void;
  /** Called when a whispered file is offered or requested, so that this device must connect to the file's author. */
  onAwaited(): void;
  onRequested(entryId: Id, root: Bytes): void;
  /** Called when older records could not be read from the store. */
  failed(cause: unknown): void;
}

export class PoolEntries {
  readonly files: PoolFiles;
  readonly window: EntryWindow;
  readonly aggregations: EntryAggregations;
  readonly stored: StoredMessages;
  /** Tracks which records the other devices store. */
  readonly holders: RecordHolders;
  readonly copies: EntryCopies;
  readonly #deps: PoolEntriesDeps;
  readonly #selfUser: string;
  readonly #names: PoolNames;
  readonly #renameLines: RenameLines;
  readonly settingLines: SettingLines;
  readonly #records: RecordEntriesDeps;
  readonly #timeline: Timeline;
  /** The file entries of the timeline. */
  readonly #fileEntries = new Timeline<FileEntry>();
  readonly #privateTexts = new Set<string>();
  /** The users whose entries still show their former names. */
  readonly #renamed = new Set<string>();
  #isAddingStored = false;
  #chainEntriesRead = 0;

  constructor(deps: PoolEntriesDeps) {
    this.#deps = deps;
    const { platform, writer, pool, self, authors, logs } = deps;
    this.#selfUser = toHex(self.user[1]);
    this.window = new EntryWindow({
      size: deps.entriesShown,
      unshownSize: deps.entriesUnshown,
      lengthOf: (logKey) => this.#lengthOf(logKey),
      read: (logKey, from, to) => logs().reader.showOlder(logKey, from, to),
      startMs: () => deps.keeping.startMs,
      // A loose message, stored beyond a gap in its log, stays in memory, because the window reloads only up to a gap.
      isKept: (entry) =>
        this.aggregations.isKept(entry) || logs().looseAt(positionOfEntry(entry.id)) !== undefined,
      onDropped: (id) => this.#forget(id),
      changed: deps.changed,
      failed: deps.failed,
    });
    this.#timeline = this.window.timeline;
    this.holders = new RecordHolders({
      platform,
      writer,
      pool: pool[1],
      self: self.device,
      deviceInUse: this.#deviceInUse,
      addedMs: (device) => deps.members.addedMs(device),
      nowMs: () => deps.nowMs(),
    });
    this.copies = this.#createCopies();
    this.#names = new PoolNames({
      userOf: (device) => authors.userOf(toHex(device)),
      isMember: (user) => deps.members.all().has(user),
      onRenamed: (user) => {
        this.#renamed.add(user);
        deps.memberChanged(user);
      },
      show: (rename) => this.#renameLines.show(rename, this.#isAddingStored),
    });
    this.#records = {
      self: this.#selfUser,
      person: (user) => this.people.person(user),
      authorOf: authors.authorOf,
      joining: () => authors.joiningOf(this.#selfUser),
      heldByOthers: ({ logKey, header }) => this.copies.countWithBody([logKey, header.seq], header),
      isRetracted: (record) => logs().showsRetraction(record),
    };
    const naming = () => this.#names.poolNaming;
    const wasSilenced = (user: string, key: TimelineKey) =>
      deps.rules.at(key).silenced?.includes(user) === true && !authors.isOrWasOwner(user, key.ms);
    const lines = { ...this.#records, window: this.window, wasSilenced };
    this.#renameLines = new RenameLines(lines);
    this.settingLines = new SettingLines({ ...lines, naming }, deps);
    this.files = this.#createFiles();
    this.aggregations = this.#createAggregations();
    this.stored = new StoredMessages({
      logs,
      find: (id) => this.find(id),
      entryOf: (record, quote) => {
        const { entry, file } = bareEntry(this.#records, record) ?? {};
        if (entry === undefined || file !== undefined) return undefined;
        return this.aggregations.aggregateOnce(entry, this.#originOf(record, entry), quote);
      },
      idsWithUnreadRelations: (id) => this.aggregations.idsWithUnreadRelations(id),
      addRelations: (records) => {
        for (const record of records) this.aggregations.addRecord(record);
      },
    });
  }

  readonly #deviceInUse = (device: string) =>
    this.#deps.members.deviceInUse(device, this.#deps.nowMs());

  #createCopies(): EntryCopies {
    return new EntryCopies({
      ...this.#deps,
      holders: this.holders,
      aggregations: () => this.aggregations,
      entryCount: () => this.#timeline.length,
      whisperIds: () => [
        ...this.#privateTexts,
        ...this.fileEntries().flatMap(({ id, whisperTo }) => (whisperTo ? id : [])),
      ],
      update: (id, change) => this.#update(id, change),
      updateAll: (change) => this.#updateAll(change),
    });
  }

  #createFiles(): PoolFiles {
    const { pool, self, swarm, members, authors, onAwaited, onRequested } = this.#deps;
    return new PoolFiles({
      pool: toHex(pool[1]),
      self: this.#selfUser,
      swarm,
      onAwaited,
      onRequested,
      nameOf: (user) =>
        authors.isMember(user) || this.people.tag(user) ? this.people.person(user).name : undefined,
      deviceInUse: this.holders.counted,
      // This user's files are meant for other users' devices or, if nobody else is in the pool, for the user's own
      // devices.
      isRecipient: (device) => {
        const owner = members.device(device)?.user;
        return owner !== undefined && (members.all().size === 1 || !equalRefs(owner, self.user));
      },
      userOf: authors.userOf,
      show: (entryId, transfer) => this.#showTransfer(entryId, transfer),
    });
  }

  #createAggregations(): EntryAggregations {
    const { platform, members, authors, rules, nowMs, changed } = this.#deps;
    const notRead = logOf(platform, 'pool').warning('An older message could not be read.');
    return new EntryAggregations({
      ...authors,
      // Unlike `authors.isByOwner`, this accepts unconfirmed records. Of those, only deletions take effect, and the
      // placeholder of a deleted message must still name the owner who deleted it.
      isByOwner: (record) => authors.citesOwnership(record),
      self: this.#selfUser,
      person: this.#records.person,
      window: this.window,
      update: (id, change) => this.#update(id, change),
      mayWrite: (user, key) => letsWrite(rules.at(key), user) || authors.isOrWasOwner(user, key.ms),
      unreached: (position) =>
        Math.max(0, members.devicesInUse(nowMs()) - 1 - this.holders.reached(...position)),
      fetch: (id) => this.stored.show(id).catch(notRead),
      recount: this.copies.recount,
      changed,
    });
  }

  get people(): People {
    return this.#names.people;
  }

  get poolName(): string | undefined {
    return this.#deps.rules.name ?? this.#names.poolNaming?.setting.value;
  }

  /** Returns the newest entries, up to the number that is shown. */
  newest(): readonly Entry[] {
    return this.window.newest();
  }

  fileEntries(): readonly FileEntry[] {
    return this.#fileEntries.newest(this.#fileEntries.length);
  }

  privateTexts(): readonly TextEntry[] {
    return [...this.#privateTexts].map((id) => this.find(id)).filter((it) => it?.kind === 'text');
  }

  /** Returns the entry with this id. A text is found only while it is among the newest entries. */
  find(id: string): Entry | undefined {
    this.aggregations.refresh();
    return this.#timeline.find(id);
  }

  /** Adds a new record. Returns the record's entry if its kind has entries, even if the entry is too old to be shown. */
  add(record: StoredRecord, wasEarly: boolean): Entry | undefined {
    this.#addNames([record], false);
    this.#addMoved(record);
    return this.addEarly(record, !wasEarly);
  }

  /** Adds a record that is not stored yet. Name changes and whispers take effect only once their record is stored. */
  addEarly(record: StoredRecord, isNew = true): Entry | undefined {
    this.aggregations.addRecord(record);
    const item = this.isShown(record) ? undefined : this.#publicItem(record);
    this.#insert(item === undefined ? [] : [item]);
    if (item !== undefined && isNew) this.window.onArrived(item);
    return item?.entry;
  }

  /** Adds records from the store, unless their entries are already in the timeline. */
  addStored(records: readonly StoredRecord[]): void {
    this.#addNames(records, true);
    for (const record of records) this.aggregations.addRecord(record);
    const byId = new Map(records.map((it) => [entryId(it.logKey, it.header.seq), it]));
    const unknown = [...byId.values()].filter((record) => !this.isShown(record));
    this.#insert(unknown.flatMap((record) => this.#publicItem(record) ?? []).map(markStored));
  }

  isShown({ logKey, header }: StoredRecord): boolean {
    return this.#timeline.has(entryId(logKey, header.seq));
  }

  /** Returns undefined if the record has no entry or is a whisper. */
  #publicItem(record: StoredRecord): TimelineItem | undefined {
    return this.#itemOf(record, bareEntry(this.#records, record));
  }

  /**
   * Adds a whisper that this user can read, or could read before its body was deleted. `isNew` is true if the whisper
   * is new to this device. Returns whether the whisper has an entry.
   */
  addPrivate(
    record: StoredRecord,
    content: WhisperContent | 'newer' | 'deleted',
    isNew: boolean,
  ): boolean {
    const readable = typeof content === 'string' ? undefined : content;
    const placeholder = content === 'newer' ? unreadableEntry : retractedEntry;
    const bare = readable
      ? whisperEntry(this.#records, record, readable)
      : placeholder(this.#records, record);
    const made = this.#itemOf(record, bare, readable);
    if (made === undefined) return false;
    const item = { ...made, entry: this.copies.recount(made.entry) };
    if (item.entry.kind === 'text') this.#privateTexts.add(item.entry.id);
    this.#insert([isNew ? item : markStored(item)]);
    if (isNew) {
      this.window.onArrived(item);
      this.#deps.onPrivateMessage(item.entry);
    }
    return true;
  }

  #itemOf(record: StoredRecord, bare: BareEntry | undefined, whisper?: WhisperContent) {
    if (bare === undefined) return undefined;
    const origin = this.#originOf(record, bare.entry, whisper);
    if (bare.file === undefined)
      return { key: origin.key, entry: this.aggregations.add(bare.entry, origin) };
    const { id, author } = bare.entry;
    const transfer = this.files.add(id, {
      ...bare.file,
      timeMs: bare.entry.timeMs,
      written: origin.written,
      isAutomatic: !this.#deps.ignored.isBlocked(author.userId),
      whispered: whisper && { from: author.userId, to: toHex(whisper.to) },
    });
    return {
      key: origin.key,
      entry: this.aggregations.add<Entry>({ ...bare.entry, transfer }, origin),
    };
  }

  #originOf(record: StoredRecord, entry: BareEntry['entry'], whisper?: WhisperContent): Origin {
    const { image: _image, ...preview } = whisper?.preview ?? { v: 1 };
    return {
      ...(whisper?.preview && { preview }),
      id: toHex(record.id),
      formerId: this.#deps.logs().formerId(record),
      key: keyOf(record),
      written: { poolSeq: record.header.poolSeq, ms: record.header.ms },
      text: entry.kind === 'text' ? entry.text : undefined,
      answers: whisper?.replyTo && toHex(whisper.replyTo),
    };
  }

  /**
   * [REC-11] Reads a `moved` record, which lists the former ids of records that were written again in a new log. The
   * rewritten records may already be shown when it arrives.
   */
  #addMoved(record: StoredRecord): void {
    const body = record.header.kind === 'moved' ? secondBodyOf(record) : undefined;
    if (body?.kind !== 'moved') return;
    const logKey = logKeyOf(record.header.device, body.to[0]);
    for (const [at, id] of body.from.entries()) {
      this.aggregations.onMoved(entryId(logKey, body.to[1] + at), toHex(id));
    }
  }

  /** Reports a change even if `items` is empty, because a record such as a reaction changes an existing entry. */
  #insert(items: readonly TimelineItem[]): void {
    this.window.insert(items);
    this.#fileEntries.insertAll(items.filter(isOffer));
    this.#deps.changed();
  }

  remove(record: StoredRecord): void {
    this.#names.remove(record);
    this.#showNewNames();
    this.aggregations.removeRecord(record, toHex(record.id));
    this.#remove([entryId(record.logKey, record.header.seq)]);
  }

  /**
   * Deletes the file of a message that is being deleted, unless another message has the same file. `ready` must resolve
   * once all messages with that file are loaded.
   */
  async deleteFileOf(
    record: StoredRecord,
    ready: (root: Bytes) => Promise<unknown>,
  ): Promise<void> {
    const from = this.#deps.authors.authorOf(record);
    const content = await this.#deps.privateMessages()?.contentOf(record);
    const offer = record.header.kind === 'file' ? bareEntry(this.#records, record) : content;
    if (offer?.file === undefined || from === undefined) return;
    await ready(offer.file.root);
    const whispered = content && { from, to: toHex(content.to) };
    await this.files.withdraw(fileId(offer.file.root, offer.file.size), whispered);
  }

  /** Removes the entries of a log from seq `length` on. */
  cut(logKey: string, length: number): void {
    this.#names.cut(logKey, length);
    this.#showNewNames();
    this.aggregations.cut(logKey, length);
    const ids = this.#timeline.items().map(({ entry }) => entry.id);
    this.#remove(
      ids.filter((id) => {
        const [key, seq] = positionOfEntry(id);
        return key === logKey && seq >= length;
      }),
    );
    this.settingLines.update();
  }

  /** Removes expired messages from the timeline at once, because deleting them from the store can take minutes. */
  removeBefore(timeMs: number): readonly string[] {
    this.settingLines.update();
    const newer = this.#timeline.countSince(timeMs);
    const old = this.#timeline.items(0, this.#timeline.length - newer).map(({ entry }) => entry);
    const expired = old.filter((entry) => isTextOrFile(entry) || entry.kind === 'retracted');
    if (expired.length === 0) return [];
    // A change of the pool's settings outdates the aggregations (edits, reactions and so on). They are refreshed first,
    // because an entry that is removed while they are outdated would be loaded again.
    this.aggregations.refresh();
    const ids = expired.map(({ id }) => id);
    this.#remove(ids);
    return ids;
  }

  /**
   * [CON-4] Removes the placeholders of deleted messages from the history that is hidden from this device. Other hidden
   * messages disappear when their bodies are deleted, but a placeholder has no body to delete.
   */
  removeWithheldLines(): void {
    const { keeping, self } = this.#deps;
    const isWithheld = ({ kind, mine, id }: Entry) => {
      const written = kind === 'retracted' && !mine ? this.aggregations.writtenOf(id) : undefined;
      return written !== undefined && keeping.isHiddenFrom(toHex(self.device), written);
    };
    this.#remove(
      this.#timeline.items().flatMap(({ entry }) => (isWithheld(entry) ? entry.id : [])),
    );
  }

  #remove(ids: readonly string[]): void {
    for (const id of ids) {
      this.#timeline.remove(id);
      this.#fileEntries.remove(id);
      this.#privateTexts.delete(id);
      this.#forget(id);
      this.files.remove(id);
    }
    // The window is refilled later, because an entry that is being replaced comes back at once.
    void Promise.resolve().then(() => this.window.fill());
    this.#deps.changed();
  }

  #forget(id: string): void {
    this.aggregations.remove(id);
    this.#deps.privateMessages()?.onRemoved(id);
  }

  /** Adds timeline entries for the chain entries that are new in the pool's chain. */
  addChainEntries(chain: PoolChain, wasStored: boolean): void {
    for (; this.#chainEntriesRead < chain.entries.length; this.#chainEntriesRead++) {
      const item = membershipItem(chain, this.#chainEntriesRead, this.people, this.#selfUser);
      if (item !== undefined) this.window.insert([wasStored ? markStored(item) : item]);
    }
  }

  onRulesChanged(sinceMs: number): void {
    this.#renameLines.onRulesChanged();
    this.settingLines.update();
    this.aggregations.onRulesChanged(sinceMs);
    this.copies.recountAll();
  }

  #lengthOf(logKey: string): number {
    return this.#deps.logs().log(logKey)?.length ?? 0;
  }

  #addNames(records: readonly StoredRecord[], wasStored: boolean): void {
    this.#isAddingStored = wasStored;
    for (const record of records) this.#names.add(record, wasStored);
    this.#isAddingStored = false;
    if (records.some(({ header }) => ['pool', 'name'].includes(header.kind)))
      this.settingLines.update();
    this.#showNewNames();
  }

  #showNewNames(): void {
    if (this.#renamed.size > 0) this.#renamePeople(this.#renamed);
    this.#renamed.clear();
  }

  onMembersChanged(users: readonly string[]): void {
    this.#names.onMembersChanged(users);
    this.#showNewNames();
    this.aggregations.onMembersChanged();
  }

  /** Shows the new names of these users in all entries. */
  #renamePeople(users: ReadonlySet<string>): void {
    this.#updateAll((entry) => withNames(entry, users, this.people));
    this.aggregations.onRenamed();
    this.files.showSources();
  }

  #showTransfer(entryId: string, transfer: FileEntry['transfer']): void {
    this.#update(entryId, (entry) => (entry.kind === 'file' ? { ...entry, transfer } : entry));
    this.#deps.changed();
  }

  #updateAll(change: <E extends Entry>(entry: E) => E): void {
    this.#timeline.updateAll(change);
    this.#fileEntries.updateAll(change);
  }

  #update(id: string, change: (entry: Entry) => Entry): void {
    if (!this.#timeline.update(id, change)) return;
    const changed = this.#timeline.find(id);
    if (changed?.kind === 'file') this.#fileEntries.update(id, () => changed);
  }
}
