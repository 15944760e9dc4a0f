// Keeps the marks of the entries in memory up to date. Notes are later than their messages, and history is read from the newest
// record backwards, so the notes of every shown entry have been read. An older message is fetched only if a reply quotes it, or
// if a marker keeps it, as with a pinned message.

import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import type { Position, StoredRecord } from '../../records/logs/device-log.ts';
import { entryId, recordPlace } from '../../records/logs/entry-id.ts';
import type { Timeline, TimelineKey } from '../../records/timeline.ts';
import type { Entry, Quote } from '../../view/entries.ts';
import type { Written } from '../rules/rules.ts';
import type { Aggregator } from './aggregate-entry.ts';
import {
  type AggregationContext,
  aggregateEntry,
  editOf,
  isTextOrFile,
  MESSAGE_RELATIONS,
  type Message,
  type Origin,
  quoteOf,
  RETRACT,
} from './aggregate-entry.ts';
import { type Relation, Relations, type RelationsDeps } from './relations.ts';

export interface EntryAggregationsDeps
  extends RelationsDeps,
    Omit<AggregationContext, 'aggregators' | 'relationsAbout' | 'quote'> {
  readonly window: {
    readonly timeline: Pick<Timeline, 'find'>;
    /** Resolves once no history is being read. */
    readonly filled: Promise<void>;
    readonly isClosed: boolean;
    /** Whether every record from this time on has been read from the store. */
    covers(key: TimelineKey): boolean;
  };
  update(entryId: string, change: (entry: Entry) => Entry): void;
  /** Reads the message with this record id (hex) and its edits from the store, and adds them. Never rejects. */
  fetch(id: string): Promise<Entry | undefined>;
  /** The entry with the current number of its copies. */
  recount<E extends Entry>(entry: E): E;
  changed(): void;
}

/** A message that entries in memory answer. */
interface Answered {
  quote: Quote;
  readonly by: Set<string>;
}

export class EntryAggregations {
  readonly #deps: EntryAggregationsDeps;
  readonly #relations: Relations;
  readonly #aggregators: Aggregator[] = [];
  readonly #context: AggregationContext;
  /** By entry id. */
  readonly #origins = new Map<string, Origin>();
  /** Entry ids by record id (hex). */
  readonly #entryIds = new Map<string, string>();
  /** The entries by the id that their record had before it was moved. Any member can claim such an id. */
  readonly #copies = new Map<string, string>();
  /** By record id (hex). */
  readonly #answered = new Map<string, Answered>();
  /** By entry id: the record id (hex) that it answers. */
  readonly #answers = new Map<string, string>();
  /** Record ids (hex) to fetch. */
  readonly #wanted = new Set<string>();
  // The following sets hold entry ids.
  readonly #outdated = new Set<string>();
  readonly #kept = new Set<string>();
  readonly #followingMembers = new Set<string>();
  readonly #unreached = new Set<string>();
  /** By entry id of an edited text of this person: where its newest edit is. */
  readonly #edits = new Map<string, Position>();
  readonly #keptEntries = new Map<Aggregator['keeps'], readonly Message[]>();

  constructor(deps: EntryAggregationsDeps) {
    this.#deps = deps;
    this.#relations = new Relations(deps);
    for (const kind of MESSAGE_RELATIONS) this.#relations.addKind(kind);
    this.#context = {
      ...deps,
      aggregators: this.#aggregators,
      relationsAbout: (id) => this.#relations.about(id),
      quote: (id, by) => this.#quote(id, by),
    };
  }

  /** Must be called before the first record is read. */
  addAggregator(aggregator: Aggregator): void {
    this.#aggregators.push(aggregator);
    for (const kind of aggregator.relations) this.#relations.addKind(kind);
  }

  /** Reads a record of any kind. */
  addRecord(record: StoredRecord): void {
    const added = record.header.flags === undefined ? undefined : this.#relations.add(record);
    if (added === undefined) return;
    const [id, relation, kind] = added;
    const isShown = this.#onRelation(id);
    // A message that came without its body has no entry yet.
    const isLacking = !isShown && (RETRACT.has(relation) || this.#answered.has(id));
    if (isLacking || kind.fetchesMessage?.(relation)) this.#want(id);
  }

  removeRecord(record: StoredRecord, id: string): void {
    const noted = this.#relations.remove(record);
    if (noted !== undefined) this.#onRelation(noted);
    this.#setQuote(id, {});
  }

  /** The records of a log from seq `length` on do not count any more. */
  cut(logKey: string, length: number): void {
    for (const id of this.#relations.cut(logKey, length)) this.#onRelation(id);
  }

  /** False if the message is not in memory. */
  #onRelation(id: string): boolean {
    const shown = this.#entryIds.get(id);
    for (const it of [shown, this.#copies.get(id)]) if (it !== undefined) this.#outdated.add(it);
    return shown !== undefined;
  }

  /** Outdates the marks of the records [from, to) of a log: of all of them, or only of those that a marker keeps in memory. */
  outdateRange(logKey: string, [from, to]: readonly [number, number], which: 'all' | 'kept'): void {
    const isInRange = (id: string) => {
      const [key, seq] = recordPlace(id);
      return key === logKey && from <= seq && seq < to;
    };
    const ids =
      which === 'all' && to - from < this.#origins.size
        ? Array.from({ length: to - from }, (_, at) => entryId(logKey, from + at))
        : [...(which === 'all' ? this.#origins : this.#kept).keys()].filter(isInRange);
    for (const id of ids) this.#outdated.add(id);
  }

  /** Marks an entry that is about to be kept in memory. */
  add<E extends Entry>(entry: E, origin: Origin): E {
    this.#origins.set(entry.id, origin);
    this.#entryIds.set(origin.id, entry.id);
    if (origin.formerId !== undefined) this.#copies.set(origin.formerId, entry.id);
    return this.#aggregate(entry, origin);
  }

  /** Marks an entry that is not kept. Reading the message that it answers is left to the caller. */
  aggregateOnce<E extends Entry>(entry: E, origin: Origin, quote: (id: string) => Quote): E {
    return aggregateEntry(entry, origin, { ...this.#context, quote });
  }

  /** The record ids (hex) of an entry in memory, if it is so old that not all notes about it may have been read. */
  idsWithUnreadRelations(entryId: string): readonly string[] {
    const origin = this.#origins.get(entryId);
    if (origin === undefined || this.#deps.window.covers(origin.key)) return [];
    return origin.formerId === undefined ? [origin.id] : [origin.id, origin.formerId];
  }

  /** The link and time of an entry's record. Undefined if the entry is not in memory. */
  writtenOf(entryId: string): Written | undefined {
    return this.#origins.get(entryId)?.written;
  }

  /** Undefined unless the entry is in memory, this person's, and edited. */
  editOf(entryId: string): Position | undefined {
    return this.#edits.get(entryId);
  }

  /** The entry has left the memory. */
  remove(id: string): void {
    const origin = this.#origins.get(id);
    if (origin === undefined) return;
    // An entry with outdated marks is fetched again, because it may have been pinned a moment ago.
    if (this.#outdated.delete(id)) this.#want(origin.id);
    this.#entryIds.delete(origin.id);
    this.#copies.delete(origin.formerId ?? '');
    const answers = this.#answers.get(id) ?? '';
    this.#answered.get(answers)?.by.delete(id);
    if (this.#answered.get(answers)?.by.size === 0) this.#answered.delete(answers);
    for (const byId of [this.#origins, this.#answers, this.#edits]) byId.delete(id);
    for (const ids of [this.#kept, this.#followingMembers, this.#unreached]) ids.delete(id);
  }

  /** The record of entry `id` was moved. `formerId` (hex) is the id that the record had before. */
  onMoved(id: string, formerId: string): void {
    const origin = this.#origins.get(id);
    if (origin === undefined) return;
    this.#origins.set(id, { ...origin, formerId });
    this.#copies.set(formerId, id);
    if (this.#answered.has(formerId)) this.#want(formerId);
    this.#outdated.add(id);
  }

  /** Roles have changed, or what a device stores. */
  outdateAll(): void {
    for (const id of this.#origins.keys()) this.#outdated.add(id);
  }

  /** The marks of a message without notes depend only on the rules of its own time. */
  onRulesChanged(sinceMs: number): void {
    for (const [entry, { id, formerId, key }] of this.#origins) {
      const mayHaveRelations = formerId !== undefined || this.#relations.about(id).length > 0;
      if (key.ms >= sinceMs || mayHaveRelations) this.#outdated.add(entry);
    }
  }

  /** Devices have reported what they store, or have come or gone. */
  outdateUnreached(): void {
    for (const id of [...this.#unreached, ...this.#edits.keys()]) this.#outdated.add(id);
  }

  onMembersChanged(): void {
    for (const id of this.#followingMembers) this.#outdated.add(id);
  }

  onRenamed(): void {
    this.onMembersChanged();
    for (const [id, { quote }] of this.#answered) {
      const author = quote.author && this.#deps.person(quote.author.userId);
      if (author !== undefined) this.#setQuote(id, { ...quote, author });
    }
  }

  /** Marks the outdated entries again. Many notes about one message cost one pass that way. */
  refresh(): void {
    for (const id of this.#outdated) {
      this.#outdated.delete(id);
      const origin = this.#origins.get(id);
      if (origin !== undefined) this.#deps.update(id, (entry) => this.#aggregate(entry, origin));
    }
  }

  /** Whether an entry stays in memory, however old it is. */
  isKept(entry: Entry): boolean {
    return isTextOrFile(entry) && this.#aggregators.some((aggregator) => aggregator.keeps?.(entry));
  }

  /** The notes in memory about a record id (hex), oldest first. */
  relationsAbout(id: string): readonly Relation[] {
    return this.#relations.about(id);
  }

  /** The entries that are kept in memory, all or those of one marker, oldest first. Returns the same array until they change. */
  kept(keeps?: Aggregator['keeps']): readonly Message[] {
    const entries = [...this.#kept]
      .map((id) => this.#deps.window.timeline.find(id))
      .filter(isTextOrFile)
      .filter((entry) => keeps?.(entry) ?? true);
    entries.sort((a, b) => a.timeMs - b.timeMs || (a.id < b.id ? -1 : 1));
    const before = this.#keptEntries.get(keeps) ?? [];
    const isSame = entries.length === before.length && entries.every((it, at) => it === before[at]);
    this.#keptEntries.set(keeps, isSame ? before : entries);
    return isSame ? before : entries;
  }

  #aggregate<E extends Entry>(before: E, origin: Origin): E {
    const marked = aggregateEntry(before, origin, this.#context);
    const entry: Entry = marked;
    const follows = ({ followsMembers, fields }: Aggregator) =>
      followsMembers && fields.some((name) => name in entry);
    setMember(this.#kept, entry.id, this.isKept(entry));
    setMember(this.#followingMembers, entry.id, this.#aggregators.some(follows));
    setMember(this.#unreached, entry.id, entry.kind === 'retracted' && (entry.unreached ?? 0) > 0);
    if (this.#answered.has(origin.id)) this.#setQuote(origin.id, quoteOf(entry));
    const isOwnEdit = entry.mine && entry.kind === 'text' && entry.versions !== undefined;
    const edit = isOwnEdit ? editOf(entry, origin, this.#context) : undefined;
    const wasEdited = this.#edits.delete(entry.id);
    if (edit !== undefined) this.#edits.set(entry.id, edit.position);
    return wasEdited || edit !== undefined ? this.#deps.recount(marked) : marked;
  }

  #quote(id: string, by: string): Quote {
    const known = this.#answered.get(id);
    const shown = known ? undefined : this.#deps.window.timeline.find(this.#entryIds.get(id) ?? '');
    const answered = known ?? { quote: shown ? quoteOf(shown) : {}, by: new Set<string>() };
    if (known === undefined) this.#want(id);
    answered.by.add(by);
    this.#answered.set(id, answered);
    this.#answers.set(by, id);
    return answered.quote;
  }

  #setQuote(id: string, quote: Quote): void {
    const answered = this.#answered.get(id);
    if (answered === undefined || reuseIfEqual(answered.quote, quote) === answered.quote) return;
    answered.quote = quote;
    for (const by of answered.by) this.#outdated.add(by);
    this.#deps.changed();
  }

  #want(id: string): void {
    const isIdle = this.#wanted.size === 0;
    this.#wanted.add(id);
    if (isIdle) void Promise.resolve().then(() => this.#fetchWanted());
  }

  /**
   * Fetches the wanted messages. Most arrive with the history that is being read. An older one in memory may still lack its
   * edits.
   */
  async #fetchWanted(): Promise<void> {
    const { window, fetch } = this.#deps;
    for (const id of this.#wanted) {
      await window.filled;
      if (window.isClosed) return;
      const shown = this.#entryIds.get(id) ?? '';
      const key = this.#origins.get(shown)?.key;
      const entry = key && window.covers(key) ? window.timeline.find(shown) : await fetch(id);
      if (entry !== undefined) this.#setQuote(id, quoteOf(entry));
      this.#wanted.delete(id);
    }
  }
}

function setMember(ids: Set<string>, id: string, isMember: boolean): void {
  if (isMember) ids.add(id);
  else ids.delete(id);
}
