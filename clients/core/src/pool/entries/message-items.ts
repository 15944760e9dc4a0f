// Makes the entries of texts, files and whispers from their records, with their marks.

import { toHex } from '@rockpool/protocol';
import type { WhisperContent } from '@rockpool/protocol/conversation';
import type { Whispers } from '../../features/whispers/whisper-keys.ts';
import { opens, wasThere } from '../../features/whispers/whisper-readers.ts';
import type { Account } from '../../identity/account.ts';
import { newestState } from '../../identity/chains/held-chain.ts';
import { deviceOf, type HeldRecord, type Position } from '../../records/logs/device-log.ts';
import { entryId, recordPlace } from '../../records/logs/entry-id.ts';
import type { PoolLogs } from '../../records/logs/pool-logs.ts';
import { keyOf, type TimelineItem } from '../../records/timeline.ts';
import type { Entry } from '../../view/entries.ts';
import type { RecordHolders } from '../delivery/holders.ts';
import type { IgnoredPeople } from '../members/ignored-people.ts';
import type { People } from '../members/people.ts';
import type { RecordAuthors } from '../members/record-authors.ts';
import { EntryMarks, type EntryMarksHost } from '../notes/entry-marks.ts';
import { isTextOrFile, type Origin } from '../notes/marked-entry.ts';
import { StoredMessages } from '../notes/stored-messages.ts';
import type { Rules, Written } from '../rules/rules.ts';
import type { FileOfEntry, PoolFiles } from './pool-files.ts';
import {
  type BareEntry,
  bareEntry,
  type RecordEntriesHost,
  retractedEntry,
  unreadableEntry,
  whisperEntry,
} from './record-entries.ts';

export interface MessageItemsHost {
  readonly self: Account;
  readonly authors: RecordAuthors;
  readonly ignored: IgnoredPeople;
  readonly rules: Rules;
  readonly whispers: Whispers;
  logs(): PoolLogs;
  /** The number of the members' devices that are in use, including this one. */
  devicesInUse(): number;
  /** The newest id of a device (hex), if it is still in use. */
  deviceInUse(device: string): string | undefined;
  /** Whether the pool's rules hide a message from a device (hex), because its user joined after it was written. */
  isHiddenFrom(device: string, written: Written): boolean;
  wasHiddenFrom(device: string, written: Written): boolean;
  /** Whether some device has said that a member (hex) has this record. */
  isDelivered(user: string, position: Position): boolean;
  onWhisperOpened(): void;
  changed(): void;
}

/** The entries in memory. */
export interface ShownEntries extends Pick<EntryMarksHost, 'window' | 'update'> {
  readonly people: People;
  readonly files: PoolFiles;
  readonly holders: RecordHolders;
  /** Adds the entry of a whisper. `isNew`: it was not read from the store. */
  addWhisper(item: TimelineItem, isNew: boolean): void;
  recountWhispers(): void;
}

export class MessageItems {
  readonly marks: EntryMarks;
  readonly stored: StoredMessages;
  readonly #host: MessageItemsHost;
  readonly #shown: ShownEntries;
  readonly #records: RecordEntriesHost;
  /** The whispers that are being opened, by entry id. */
  readonly #opening = new Map<string, HeldRecord>();
  #opened: Promise<void> = Promise.resolve();

  constructor(host: MessageItemsHost, shown: ShownEntries) {
    const { authors, rules, logs } = host;
    const { people, holders, window } = shown;
    const self = toHex(host.self.user[1]);
    const person = (user: string) => people.person(user);
    this.#host = host;
    this.#shown = shown;
    this.#records = {
      self,
      person,
      authorOf: authors.authorOf,
      heldByOthers: ({ logKey, header }) => this.#copiesWithBody([logKey, header.seq], header),
      isRetracted: (record) => logs().showsRetraction(record),
    };
    this.marks = new EntryMarks({
      ...authors,
      self,
      person,
      window,
      update: shown.update,
      confirmationsAt: (key) => Math.max(1, Math.min(rules.at(key).confirmations, authors.owners)),
      mayWrite: (user, key) =>
        rules.at(key).writers === 'everybody' || authors.isOrWasOwner(user, key.ms),
      unreached: (position) => Math.max(0, host.devicesInUse() - 1 - holders.count(...position)),
      fetch: (id) => this.stored.show(id),
      recount: (entry) => this.recount(entry),
      changed: host.changed,
      isHiddenFrom: (user, written) => host.isHiddenFrom(authors.deviceOf(user) ?? '', written),
      isOwnLog: (logKey) => authors.userOf(deviceOf(logKey)) === self,
    });
    this.stored = new StoredMessages({
      logs,
      find: (id) => {
        this.marks.refresh();
        return window.timeline.find(id);
      },
      entryOf: (record, quote) => {
        const { entry, file } = bareEntry(this.#records, record) ?? {};
        if (entry === undefined || file !== undefined) return undefined;
        return this.marks.markOnce(entry, this.#originOf(record, entry), quote);
      },
      idsWithUnreadNotes: (id) => this.marks.idsWithUnreadNotes(id),
      addNotes: (records) => {
        for (const record of records) this.marks.addRecord(record);
      },
    });
  }

  /** The item of a record, for the timeline. Undefined if it has none, or is a whisper. */
  add(record: HeldRecord): TimelineItem | undefined {
    return this.#itemOf(record, bareEntry(this.#records, record));
  }

  /** Opens a whisper or a grant, and afterwards adds the entries that this person may read. Ignores other records. */
  addWhisper(record: HeldRecord, isNew: boolean): void {
    const id = entryId(record.logKey, record.header.seq);
    const { kind } = record.header;
    if ((kind !== 'whisper' && kind !== 'grant') || this.#opening.has(id)) return;
    this.#host.whispers.add(record);
    this.#opening.set(id, record);
    this.#opened = this.#opened.then(() =>
      kind === 'grant' ? this.#useGrant(id, record, isNew) : this.#show(id, record, isNew),
    );
  }

  async #show(id: string, record: HeldRecord, isNew: boolean): Promise<void> {
    // If the store fails, the whisper is opened at the next start.
    const [bare, content] = await this.#open(record).catch(() => []);
    if (this.#opening.get(id) !== record) return;
    this.#opening.delete(id);
    const item = this.#itemOf(record, bare, content);
    if (item === undefined) return;
    const isLate = this.#host.whispers.takeOpenedLate(record);
    this.#shown.addWhisper({ ...item, entry: this.recount(item.entry) }, isNew || isLate);
    this.#host.onWhisperOpened();
  }

  async #useGrant(id: string, grant: HeldRecord, isNew: boolean): Promise<void> {
    const { whispers, logs, changed } = this.#host;
    const unlocked = await whispers
      .openGrant(grant)
      .then((positions) => (positions.length > 0 ? logs().reader.readAt(positions) : []))
      // If the store fails, the grant is read at the next start.
      .catch(() => []);
    this.#opening.delete(id);
    for (const record of unlocked) {
      const unlockedId = entryId(record.logKey, record.header.seq);
      this.#opening.set(unlockedId, record);
      await this.#show(unlockedId, record, isNew);
    }
    this.#shown.recountWhispers();
    changed();
  }

  async #open(record: HeldRecord): Promise<[(BareEntry | undefined)?, WhisperContent?]> {
    const { whispers } = this.#host;
    if (record.wire.body === undefined) {
      return (await whispers.wasOpened(record)) ? [retractedEntry(this.#records, record)] : [];
    }
    const content = await whispers.open(record);
    if (content === 'newer') return [unreadableEntry(this.#records, record)];
    return content === undefined ? [] : [whisperEntry(this.#records, record, content), content];
  }

  /** The entry with the current number of its copies. */
  readonly recount = <E extends Entry>(entry: E): E => {
    if (entry.deviceId === '') return entry;
    const heldByOthers = this.#copiesOf(entry);
    return entry.heldByOthers === heldByOthers ? entry : { ...entry, heldByOthers };
  };

  #copiesOf(entry: Entry): number {
    const position = recordPlace(entry.id);
    const to = entry.mine && isTextOrFile(entry) ? entry.whisperTo?.userId : undefined;
    if (to !== undefined) return this.#readableCopies(position, to);
    const written = this.marks.writtenOf(entry.id);
    // A device that lacks the newest edit shows another text.
    const edit = this.marks.editOf(entry.id);
    const places = edit === undefined ? [position] : [position, edit];
    return Math.min(...places.map((place) => this.#copiesWithBody(place, written)));
  }

  /** [CON-8] All devices store a whisper, but its author wants to know whether the recipient (hex) can read it. */
  #readableCopies(position: Position, to: string): number {
    const { authors, whispers, deviceInUse, isDelivered } = this.#host;
    const { holders } = this.#shown;
    const [chain, seals] = [authors.chainOf(to), whispers.readers.sealsOf(position)];
    const holding = holders.devicesWith(...position).filter((it) => authors.userOf(it) === to);
    // Nobody seals it again for somebody who has left.
    if (chain === undefined) return Number(holding.length > 0);
    const readers = holding.filter((device) =>
      seals.some((seal) => opens(chain, device, seal) && holders.has(device, ...seal.position)),
    );
    // A third device does not say which of the recipient's devices has it, so all of them must have a key.
    const devices = newestState(chain).devices.map(({ id }) => toHex(id));
    const inUse = devices.filter((device) => deviceInUse(device) === device);
    const isOnAny = seals.some(
      (seal) => isDelivered(to, seal.position) && inUse.every((it) => wasThere(chain, it, seal)),
    );
    const count = new Set(readers.flatMap((device) => deviceInUse(device) ?? [])).size;
    return Math.max(count, Number(readers.length > 0 || (isOnAny && isDelivered(to, position))));
  }

  /** [CON-4] Counts the other devices that have the message. Newcomers who store only its header do not count. */
  #copiesWithBody(position: Position, written: Written | undefined): number {
    const { rules, deviceInUse, isHiddenFrom, wasHiddenFrom } = this.#host;
    const { holders } = this.#shown;
    const all = holders.count(...position);
    if (written === undefined || !rules.hasHiddenHistory) return all;
    const { opened } = rules;
    // A device fetches the bodies when it learns that the history is open.
    const lacksBody = (device: string) =>
      opened && holders.has(device, ...opened)
        ? isHiddenFrom(device, written)
        : wasHiddenFrom(device, written);
    const hidden = holders.devicesWith(...position).filter(lacksBody);
    return Math.max(0, all - new Set(hidden.flatMap((it) => deviceInUse(it) ?? [])).size);
  }

  /** The file that a record offers this person, whether or not its entry was made. */
  async offerIn(record: HeldRecord): Promise<Omit<FileOfEntry, 'isAutomatic'> | undefined> {
    const { kind } = record.header;
    if (kind !== 'whisper')
      return kind === 'file' ? bareEntry(this.#records, record)?.file : undefined;
    const [bare, content] = await this.#open(record);
    const whispered = bare && content && { from: bare.entry.author.userId, to: toHex(content.to) };
    return bare?.file && { ...bare.file, whispered };
  }

  /** Resolves once the whispers that were added so far are shown. */
  get opened(): Promise<void> {
    return this.#opened;
  }

  /** The entry has left the memory. */
  remove(id: string): void {
    this.#opening.delete(id);
    this.marks.remove(id);
    this.#host.whispers.readers.remove(recordPlace(id));
  }

  /** The records of a log from seq `length` on do not count any more. */
  cut(logKey: string, length: number): void {
    this.marks.cut(logKey, length);
    for (const id of this.#opening.keys()) {
      const [key, seq] = recordPlace(id);
      if (key === logKey && seq >= length) this.#opening.delete(id);
    }
  }

  #itemOf(record: HeldRecord, bare: BareEntry | undefined, whisper?: WhisperContent) {
    if (bare === undefined) return undefined;
    const origin = this.#originOf(record, bare.entry, whisper);
    if (bare.file === undefined)
      return { key: origin.key, entry: this.marks.add(bare.entry, origin) };
    const { id, author } = bare.entry;
    const transfer = this.#shown.files.add(id, {
      ...bare.file,
      timeMs: bare.entry.timeMs,
      isAutomatic: !this.#host.ignored.isBlocked(author.userId),
      whispered: whisper && { from: author.userId, to: toHex(whisper.to) },
    });
    return { key: origin.key, entry: this.marks.add<Entry>({ ...bare.entry, transfer }, origin) };
  }

  #originOf(record: HeldRecord, entry: BareEntry['entry'], whisper?: WhisperContent): Origin {
    return {
      id: toHex(record.id),
      formerId: this.#host.logs().formerId(record),
      key: keyOf(record),
      written: { poolSeq: record.header.poolSeq, ms: record.header.ms },
      text: entry.kind === 'text' ? entry.text : undefined,
      answers: whisper?.replyTo && toHex(whisper.replyTo),
    };
  }
}
