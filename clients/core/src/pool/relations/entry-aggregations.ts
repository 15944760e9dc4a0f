// Keeps the aggregations (edits, quotes, reactions and so on) of the entries in memory up to date. Relations are newer
// than their messages, and history is read backwards, so the relations of every shown entry are already loaded. An
// older message is loaded only if a reply quotes it, or if a feature needs it in memory, as with a pinned message.

import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import type { Position, StoredRecord } from '../../records/logs/device-log.ts';
import { entryId, positionOfEntry } from '../../records/logs/entry-id.ts';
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
    /** Returns true if every record from this key's time on has been read from the store. */
    covers(key: TimelineKey): boolean;
  };
  update(entryId: string, change: (entry: Entry) => Entry): void;
  /** Reads the message with this record id (hex) and its edits from the store, and adds them. Never rejects. */
  fetch(id: string): Promise<Entry | undefined>;
  /** Returns the entry with an updated count of the other devices that store it. */
  recount<E extends Entry>(entry: E): E;
  changed(): void;
}

/** Describes a message that entries in memory reply to. `by` has the ids of those entries. */
interface QuotedMessage {
  quote: Quote;
  readonly by: Set<string>;
}

export class EntryAggregations {
  readonly #deps: EntryAggregationsDeps;
  readonly #relations: Relations;
  readonly #aggregators: Aggregator[] = [];
  readonly #context: AggregationContext;
  /** The map's keys are entry ids. */
  readonly #origins = new Map<string, Origin>();
  /** Maps record ids (hex) to entry ids. */
  readonly #entryIds = new Map<string, string>();
  /** Maps a moved record's former id to its entry id. Former ids are unverified, so any member could claim any id. */
  readonly #entryIdsByFormerId = new Map<string, string>();
  /** The map's keys are record ids in hex. */
  readonly #quotedMessages = new Map<string, QuotedMessage>();
  /** Maps an entry id to the id (hex) of the record that the entry answers. */
  readonly #quotedIdOf = new Map<string, string>();
  /** The ids (hex) of the records that are still to be fetched from the store. */
  readonly #wanted = new Set<string>();
  // The following four sets contain entry ids.
  readonly #outdated = new Set<string>();
  readonly #kept = new Set<string>();
  readonly #followingMembers = new Set<string>();
  readonly #unreached = new Set<string>();
  /** Maps the entry id of each text that this user has edited to the position of its newest edit. */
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

  /** Adds an aggregator. Must be called before the first record is read. */
  addAggregator(aggregator: Aggregator): void {
    this.#aggregators.push(aggregator);
    for (const kind of aggregator.relations) this.#relations.addKind(kind);
  }

  /** Accepts a record of any kind, and applies it if it is a relation. */
  addRecord(record: StoredRecord): void {
    const added = record.header.flags === undefined ? undefined : this.#relations.add(record);
    if (added === undefined) return;
    const [id, relation, kind] = added;
    const isShown = this.#onRelation(id);
    // A deleted or quoted message without an entry, such as one that arrived without its body, is read from the store.
    const isLacking = !isShown && (RETRACT.has(relation) || this.#quotedMessages.has(id));
    if (isLacking || kind.fetchesMessage?.(relation)) this.#want(id);
  }

  removeRecord(record: StoredRecord, id: string): void {
    const noted = this.#relations.remove(record);
    if (noted !== undefined) this.#onRelation(noted);
    this.#setQuote(id, {});
  }

  /** Removes the relations of a log from seq `length` on, because those records no longer count. */
  cut(logKey: string, length: number): void {
    for (const id of this.#relations.cut(logKey, length)) this.#onRelation(id);
  }

  /** Marks the message's entry as outdated. Returns false if the message is not in memory. */
  #onRelation(id: string): boolean {
    const shown = this.#entryIds.get(id);
    for (const it of [shown, this.#entryIdsByFormerId.get(id)])
      if (it !== undefined) this.#outdated.add(it);
    return shown !== undefined;
  }

  /**
   * Marks the aggregations of a log's records [from, to) as outdated. With 'kept', this applies only to the messages
   * that a feature holds in memory, such as pinned ones.
   */
  outdateRange(logKey: string, [from, to]: readonly [number, number], which: 'all' | 'kept'): void {
    const isInRange = (id: string) => {
      const [key, seq] = positionOfEntry(id);
      return key === logKey && from <= seq && seq < to;
    };
    const ids =
      which === 'all' && to - from < this.#origins.size
        ? Array.from({ length: to - from }, (_, at) => entryId(logKey, from + at))
        : [...(which === 'all' ? this.#origins : this.#kept).keys()].filter(isInRange);
    for (const id of ids) this.#outdated.add(id);
  }

  /** Computes the aggregations of an entry that is about to be kept in memory. */
  add<E extends Entry>(entry: E, origin: Origin): E {
    this.#origins.set(entry.id, origin);
    this.#entryIds.set(origin.id, entry.id);
    if (origin.formerId !== undefined) this.#entryIdsByFormerId.set(origin.formerId, entry.id);
    return this.#aggregate(entry, origin);
  }

  /** Computes the aggregations of an entry without tracking it. If it is a reply, `quote` must supply the quote. */
  aggregateOnce<E extends Entry>(entry: E, origin: Origin, quote: (id: string) => Quote): E {
    return aggregateEntry(entry, origin, { ...this.#context, quote });
  }

  /**
   * Returns an entry's record id and any former id (hex), if the entry is older than the loaded history, so that some
   * of its relations may not be loaded.
   */
  idsWithUnreadRelations(entryId: string): readonly string[] {
    const origin = this.#origins.get(entryId);
    if (origin === undefined || this.#deps.window.covers(origin.key)) return [];
    return origin.formerId === undefined ? [origin.id] : [origin.id, origin.formerId];
  }

  /** Returns the cited chain seq and the time of an entry's record, or undefined if the entry is not in memory. */
  writtenOf(entryId: string): Written | undefined {
    return this.#origins.get(entryId)?.written;
  }

  /** Returns the position of the newest edit, or undefined unless the entry is in memory, is this user's and has been edited. */
  editOf(entryId: string): Position | undefined {
    return this.#edits.get(entryId);
  }

  /** Forgets an entry that has been dropped from memory. */
  remove(id: string): void {
    const origin = this.#origins.get(id);
    if (origin === undefined) return;
    // An entry with outdated aggregations is fetched again, because it may have been pinned a moment ago.
    if (this.#outdated.delete(id)) this.#want(origin.id);
    this.#entryIds.delete(origin.id);
    this.#entryIdsByFormerId.delete(origin.formerId ?? '');
    const answers = this.#quotedIdOf.get(id) ?? '';
    this.#quotedMessages.get(answers)?.by.delete(id);
    if (this.#quotedMessages.get(answers)?.by.size === 0) this.#quotedMessages.delete(answers);
    for (const byId of [this.#origins, this.#quotedIdOf, this.#edits]) byId.delete(id);
    for (const ids of [this.#kept, this.#followingMembers, this.#unreached]) ids.delete(id);
  }

  /** Handles the move of the record of entry `id`. `formerId` (hex) is the id that the record had before. */
  onMoved(id: string, formerId: string): void {
    const origin = this.#origins.get(id);
    if (origin === undefined) return;
    this.#origins.set(id, { ...origin, formerId });
    this.#entryIdsByFormerId.set(formerId, id);
    if (this.#quotedMessages.has(formerId)) this.#want(formerId);
    this.#outdated.add(id);
  }

  /** Marks all entries as outdated, after a change of roles or of what a device stores. */
  outdateAll(): void {
    for (const id of this.#origins.keys()) this.#outdated.add(id);
  }

  /**
   * Marks entries as outdated after the pool's settings have changed from `sinceMs` on. An earlier message without
   * relations is skipped, because only the settings at its own time affect it.
   */
  onRulesChanged(sinceMs: number): void {
    for (const [entry, { id, formerId, key }] of this.#origins) {
      const mayHaveRelations = formerId !== undefined || this.#relations.about(id).length > 0;
      if (key.ms >= sinceMs || mayHaveRelations) this.#outdated.add(entry);
    }
  }

  /** Must be called when devices have reported what they store, or have come or gone. */
  outdateUnreached(): void {
    for (const id of [...this.#unreached, ...this.#edits.keys()]) this.#outdated.add(id);
  }

  onMembersChanged(): void {
    for (const id of this.#followingMembers) this.#outdated.add(id);
  }

  onRenamed(): void {
    this.onMembersChanged();
    for (const [id, { quote }] of this.#quotedMessages) {
      const author = quote.author && this.#deps.person(quote.author.userId);
      if (author !== undefined) this.#setQuote(id, { ...quote, author });
    }
  }

  /** Aggregates the outdated entries again. With this batching, many relations about one message cost only one pass. */
  refresh(): void {
    for (const id of this.#outdated) {
      this.#outdated.delete(id);
      const origin = this.#origins.get(id);
      if (origin !== undefined) this.#deps.update(id, (entry) => this.#aggregate(entry, origin));
    }
  }

  /** Returns true if the entry must stay in memory, however old it is. */
  isKept(entry: Entry): boolean {
    return isTextOrFile(entry) && this.#aggregators.some((aggregator) => aggregator.keeps?.(entry));
  }

  /** Returns the relations in memory about a record id (hex), oldest first. */
  relationsAbout(id: string): readonly Relation[] {
    return this.#relations.about(id);
  }

  /**
   * Returns the entries that are kept in memory by any aggregator, or by the given `keeps` function, oldest first. The
   * same array is returned until the entries change.
   */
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
    setIncluded(this.#kept, entry.id, this.isKept(entry));
    setIncluded(this.#followingMembers, entry.id, this.#aggregators.some(follows));
    setIncluded(
      this.#unreached,
      entry.id,
      entry.kind === 'retracted' && (entry.unreached ?? 0) > 0,
    );
    if (this.#quotedMessages.has(origin.id)) this.#setQuote(origin.id, quoteOf(entry));
    const isOwnEdit = entry.mine && entry.kind === 'text' && entry.versions !== undefined;
    const edit = isOwnEdit ? editOf(entry, origin, this.#context) : undefined;
    const wasEdited = this.#edits.delete(entry.id);
    if (edit !== undefined) this.#edits.set(entry.id, edit.position);
    return wasEdited || edit !== undefined ? this.#deps.recount(marked) : marked;
  }

  #quote(id: string, by: string): Quote {
    const known = this.#quotedMessages.get(id);
    const shown = known ? undefined : this.#deps.window.timeline.find(this.#entryIds.get(id) ?? '');
    const answered = known ?? { quote: shown ? quoteOf(shown) : {}, by: new Set<string>() };
    if (known === undefined) this.#want(id);
    answered.by.add(by);
    this.#quotedMessages.set(id, answered);
    this.#quotedIdOf.set(by, id);
    return answered.quote;
  }

  #setQuote(id: string, quote: Quote): void {
    const answered = this.#quotedMessages.get(id);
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
   * Loads the messages in `#wanted`. It first waits for the history that is being read, which contains most of them. A
   * message from before that history is read from the store even if it is in memory, because it may lack its edits.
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

function setIncluded(ids: Set<string>, id: string, isMember: boolean): void {
  if (isMember) ids.add(id);
  else ids.delete(id);
}
