// Computes an entry's aggregations: the fields that result from its relations (edits, replies, reactions and so on) and
// from the pool's settings. The functions are pure.

import { toHex } from '@rockpool/protocol';
import type { Preview } from '@rockpool/protocol/conversation';
import { isBlank } from '../../base/text/clean-text.ts';
import type { Position } from '../../records/logs/device-log.ts';
import { entryId, positionOfEntry } from '../../records/logs/entry-id.ts';
import { compareKeys, type TimelineKey } from '../../records/timeline.ts';
import type {
  Aggregations,
  Entry,
  FileEntry,
  PersonView,
  Quote,
  RetractedEntry,
  TextEntry,
} from '../../view/entries.ts';
import { EDITS_KEPT_MAX, QUOTE_CHARACTERS_MAX } from '../limits.ts';
import type { Written } from '../rules/rules.ts';
import type { Relation, RelationKind } from './relations.ts';
import { relationKind } from './relations.ts';

export type Message = TextEntry | FileEntry;

/** The data from a message's record that is needed to aggregate its entry again. */
export interface Origin {
  /** The record's id, in hex. */
  readonly id: string;
  /** The id (hex) that the record had before it was moved, according to its author. */
  readonly formerId: string | undefined;
  readonly key: TimelineKey;
  readonly written: Written;
  /** The text as it was first written, before any edit. */
  readonly text: string | undefined;
  /** The id (hex) of the record that a whisper answers. Other messages use a `reply` relation instead. */
  readonly answers: string | undefined;
  /** The preview inside a whisper, without its image. Other files get their preview from a relation. */
  readonly preview?: Preview;
}

/** A message as an aggregator sees it. */
export interface MessageWithRelations {
  readonly entry: Message;
  readonly origin: Origin;
  /** The relations of all kinds about the entry, oldest first. A whisper has no relations. */
  readonly relations: readonly Relation[];
  /** The newest edit by the message's author. */
  readonly lastEdit: Relation<string> | undefined;
  /** The aggregations that the message has so far, including those from earlier aggregators. */
  readonly aggregations: Aggregations;
  /** Returns true if the pool's settings let the relation's author post at the time of the relation. */
  mayWrite(relation: Relation): boolean;
}

/**
 * Defines what a feature adds to each text and file: the relations that it reads, and the aggregations that it computes
 * from them.
 */
export interface Aggregator {
  readonly relations: readonly RelationKind[];
  /** The fields that `aggregate` may return. */
  readonly fields: readonly (keyof Aggregations)[];
  /**
   * Computes a message's aggregations. The result must not depend on the order in which the relations arrived. The
   * method runs again when the relations change and, for a message with relations, when the rules change.
   */
  aggregate(message: MessageWithRelations): Aggregations;
  /** Set if the aggregations contain names or roles of members, and so must be computed again when those change. */
  readonly followsMembers?: true;
  /** Returns true if a message with these aggregations must stay in memory, however old it is. */
  keeps?(aggregations: Aggregations): boolean;
}

const REPLY = relationKind('reply', { read: ({ to }) => toHex(to), countsUnconfirmed: true });
const EDIT = relationKind('edit', {
  read: ({ text }) => (isBlank(text) ? undefined : text),
  kept: EDITS_KEPT_MAX,
  countsUnconfirmed: true,
});
const MENTION = relationKind('mention', {
  read: ({ users }) => users.map(toHex),
  countsUnconfirmed: true,
});
export const RETRACT = relationKind('retract', { read: () => true, countsUnconfirmed: true });

/** These relations decide what a message says. Quotes, deliveries and deletion depend on them. */
export const MESSAGE_RELATIONS: readonly RelationKind[] = [REPLY, EDIT, MENTION, RETRACT];

export interface AggregationContext {
  readonly aggregators: readonly Aggregator[];
  /** This user's id, in hex. */
  readonly self: string;
  relationsAbout(id: string): readonly Relation[];
  /** Returns a quote of the message with the record id `id` (hex). `entryId` is the entry that replies to it. */
  quote(id: string, entryId: string): Quote;
  /** Returns true if the pool's settings let this user (hex id) post at the time of `key`. */
  mayWrite(user: string, key: TimelineKey): boolean;
  person(user: string): PersonView;
  /** Returns the number of other devices that are not known to store this record. */
  unreached(position: Position): number;
  /** [REC-15] Returns true if the record lies beyond the point at which its log was ended, and has no ruling yet. */
  isUnconfirmed(position: Position): boolean;
}

const BUILT_IN_FIELDS = [
  'replyTo',
  'mentions',
  'isUnpermitted',
  'isUnconfirmed',
  'versions',
  'editId',
  'by',
  'unreached',
];

/** Returns the entry itself if nothing changes. */
export function aggregateEntry<E extends Entry>(
  entry: E,
  origin: Origin,
  context: AggregationContext,
): E {
  const message: Entry = entry;
  if (message.kind !== 'retracted' && !isTextOrFile(message)) return entry;
  const aggregations: Record<string, unknown> =
    message.kind === 'retracted'
      ? retractionAggregations(message, origin, context)
      : messageAggregations(message, origin, context);
  const before: Record<string, unknown> = { ...message };
  const isSame = (name: string) =>
    before[name] === aggregations[name] ||
    JSON.stringify(before[name]) === JSON.stringify(aggregations[name]);
  if (
    BUILT_IN_FIELDS.every(isSame) &&
    context.aggregators.every(({ fields }) => fields.every(isSame))
  )
    return entry;
  const next = { ...entry };
  const names = [...BUILT_IN_FIELDS, ...context.aggregators.flatMap(({ fields }) => fields)];
  for (const name of names) Reflect.deleteProperty(next, name);
  return { ...next, ...aggregations };
}

export function isTextOrFile(entry: Entry | undefined): entry is Message {
  return entry?.kind === 'text' || entry?.kind === 'file';
}

/**
 * [CON-1] A moved record names its former id, which cannot be verified. Of the relations to that id, only retractions
 * and the author's own are used, so that nobody can take over the reactions to another message by claiming its id.
 */
function relationsOf(
  { id, formerId }: Origin,
  author: string,
  context: AggregationContext,
): readonly Relation[] {
  if (formerId === undefined) return context.relationsAbout(id);
  const counts = ({ kind, user }: Relation) => user === author || kind === 'retract';
  const all = [...context.relationsAbout(formerId).filter(counts), ...context.relationsAbout(id)];
  return all.sort((a, b) => compareKeys(a.key, b.key));
}

/** Returns the newest edit of a message, which has the text that is shown. */
export function editOf({ author }: Entry, origin: Origin, context: AggregationContext) {
  return newestEdit(relationsOf(origin, author.userId, context), author.userId);
}

function newestEdit(relations: readonly Relation[], author: string): Relation | undefined {
  return relations.findLast(({ kind, user }) => kind === 'edit' && user === author);
}

/** [CON-1] Applies the author's own edits, reply and mentions to a message, and then runs the features' aggregators. */
function messageAggregations(entry: Message, origin: Origin, context: AggregationContext) {
  const { id, author, whisperTo, timeMs } = entry;
  const { key, text } = origin;
  // [CON-6] A whisper has no relations, because a relation by the recipient would tell everybody whom the whisper is
  // for.
  const relations = whisperTo === undefined ? relationsOf(origin, author.userId, context) : [];
  const own = relations.filter(({ user }) => user === author.userId);
  const edits = text === undefined ? [] : own.filter(EDIT.has).slice(-EDITS_KEPT_MAX);
  const lastEdit = edits.at(-1);
  const versions = edits.map((edit) => ({ text: edit.value, timeMs: edit.key.ms }));
  const answers = own.findLast(REPLY.has)?.value ?? origin.answers;
  const mentions = own.findLast(MENTION.has)?.value;
  const isPermittedAt = (at: TimelineKey) =>
    [author, whisperTo].some((it) => it && context.mayWrite(it.userId, at));
  const isPermitted = isPermittedAt(key) && (!lastEdit || isPermittedAt(lastEdit.key));
  const isUnconfirmed = [positionOfEntry(id), newestEdit(relations, author.userId)?.position].some(
    (it) => it && context.isUnconfirmed(it),
  );
  const aggregations = {
    ...(text !== undefined && { text: lastEdit?.value ?? text }),
    ...(lastEdit && { versions: [{ text, timeMs }, ...versions] }),
    ...(lastEdit && entry.mine && { editId: entryId(...lastEdit.position) }),
    ...(answers !== undefined && { replyTo: context.quote(answers, id) }),
    ...(mentions && { mentions }),
    ...(!isPermitted && { isUnpermitted: true as const }),
    ...(isUnconfirmed && { isUnconfirmed }),
  };
  const mayWrite = (relation: Relation) => context.mayWrite(relation.user, relation.key);
  const message = { entry, origin, relations, lastEdit, aggregations, mayWrite };
  for (const aggregator of context.aggregators)
    Object.assign(aggregations, aggregator.aggregate(message));
  return aggregations;
}

function retractionAggregations(
  { author }: RetractedEntry,
  origin: Origin,
  context: AggregationContext,
) {
  const valid = relationsOf(origin, author.userId, context).filter(
    (it) => it.kind === 'retract' && (it.isByOwner || it.user === author.userId),
  );
  const own = valid.find(({ user }) => user === context.self);
  const by = valid.some(({ user }) => user === author.userId) ? undefined : valid[0];
  return {
    ...(by && { by: context.person(by.user) }),
    ...(own && { unreached: context.unreached(own.position) }),
  };
}

/** Returns the quote that a reply shows of this entry. It is empty for an entry that cannot be replied to. */
export function quoteOf(entry: Entry): Quote {
  const { id: entryId, author, kind } = entry;
  if (kind === 'retracted') return { entryId, author, kind };
  if (!isTextOrFile(entry)) return {};
  const whole =
    entry.kind === 'text' ? (entry.shortText ?? entry.text) : (entry.folder?.name ?? entry.name);
  // The quote must not end with half of a surrogate pair.
  const start = whole.slice(0, QUOTE_CHARACTERS_MAX).replace(/\p{Surrogate}$/u, '');
  return { entryId, author, kind: entry.kind, text: start === whole ? whole : `${start}…` };
}
