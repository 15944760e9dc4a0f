// Puts into an entry what later records and the pool's rules say about its message. Pure.

import { acknowledgedBy, judgeNotes } from '../../features/pins/pins.ts';
import { QUOTE_CHARACTERS_MAX } from '../../limits.ts';
import type { Position } from '../../records/logs/device-log.ts';
import { recordPlace } from '../../records/logs/entry-id.ts';
import { compareKeys, type TimelineKey } from '../../records/timeline.ts';
import type {
  Entry,
  FileEntry,
  MessageMarks,
  PersonView,
  Quote,
  RetractedEntry,
  TextEntry,
} from '../../view/entries.ts';
import type { Written } from '../rules/rules.ts';
import type { Note } from './notes.ts';

export type Message = TextEntry | FileEntry;

/** What is needed of a message's record to mark its entry again. */
export interface Origin {
  /** Hex. */
  readonly id: string;
  /** The id (hex) that its author says it had before it was moved. */
  readonly formerId: string | undefined;
  readonly key: TimelineKey;
  readonly written: Written;
  /** The text as it was written. */
  readonly text: string | undefined;
  /** The record id (hex) that a whisper answers. Other messages have a note for that. */
  readonly answers: string | undefined;
}

export interface MarkContext {
  /** This person (hex). */
  readonly self: string;
  notesAbout(id: string): readonly Note[];
  /** The message with this record id (hex), which the entry answers. */
  quote(id: string, entryId: string): Quote;
  /** The users (hex) whose read receipts cover this entry, except those from whom it is hidden. */
  seenBy(entryId: string, written: Written): readonly string[];
  confirmationsAt(key: TimelineKey): number;
  /** Whether the rules let this user (hex) write at that time. */
  mayWrite(user: string, key: TimelineKey): boolean;
  person(user: string): PersonView;
  /** The number of other devices that are not known to store this record. */
  unreached(position: Position): number;
  /** [REC-15] */
  isUnconfirmed(position: Position): boolean;
}

const MARKS = [
  'replyTo',
  'reactions',
  'moreReactions',
  'isPinned',
  'importance',
  'mentions',
  'seenBy',
  'isUnpermitted',
  'isUnconfirmed',
  'versions',
  'by',
  'unreached',
] as const;

/** Returns the entry itself if nothing changes. */
export function markEntry<E extends Entry>(entry: E, origin: Origin, context: MarkContext): E {
  const message: Entry = entry;
  if (message.kind !== 'retracted' && !isTextOrFile(message)) return entry;
  const marks: Record<string, unknown> =
    message.kind === 'retracted'
      ? retractionMarks(message, origin, context)
      : messageMarks(message, origin, context);
  const before: Record<string, unknown> = { ...message };
  const isSame = (name: string) =>
    before[name] === marks[name] || JSON.stringify(before[name]) === JSON.stringify(marks[name]);
  if (MARKS.every(isSame)) return entry;
  const next = { ...entry };
  for (const name of MARKS) Reflect.deleteProperty(next, name);
  return { ...next, ...marks };
}

export function isTextOrFile(entry: Entry | undefined): entry is Message {
  return entry?.kind === 'text' || entry?.kind === 'file';
}

/** [CON-1] By claiming a former id, a member must not get what others said about that message. */
function notesOf({ id, formerId }: Origin, author: string, context: MarkContext): readonly Note[] {
  if (formerId === undefined) return context.notesAbout(id);
  const counts = ({ kind, user }: Note) => user === author || kind === 'retract';
  const all = [...context.notesAbout(formerId).filter(counts), ...context.notesAbout(id)];
  return all.sort((a, b) => compareKeys(a.key, b.key));
}

/** The newest edit of a message, which is the text that is shown. */
export function editOf({ author }: Entry, origin: Origin, context: MarkContext) {
  return newestEdit(notesOf(origin, author.userId, context), author.userId);
}

function newestEdit(notes: readonly Note[], author: string): Note | undefined {
  return notes.findLast(({ kind, user }) => kind === 'edit' && user === author);
}

function messageMarks(entry: Message, origin: Origin, context: MarkContext) {
  const { id, author, whisperTo, timeMs } = entry;
  const { key, text } = origin;
  // [CON-6] A note by the recipient would tell everybody whom the whisper is for.
  const notes = whisperTo === undefined ? notesOf(origin, author.userId, context) : [];
  const { answers = origin.answers, ...judged } = judgeNotes(notes, {
    author: author.userId,
    original: text === undefined ? undefined : { text, timeMs },
    confirmationsAt: context.confirmationsAt,
  });
  const showsSeen = whisperTo === undefined && (entry.mine || judged.importance !== undefined);
  // [CON-3] The length of a log does not say which text of a message somebody has seen.
  const isChangedNotice = judged.importance !== undefined && judged.versions !== undefined;
  const readers = showsSeen && !isChangedNotice ? context.seenBy(id, origin.written) : [];
  const seenBy = [
    ...new Set([...readers, ...(showsSeen ? acknowledgedBy(notes, author.userId) : [])]),
  ]
    .filter((user) => user !== author.userId)
    .sort();
  const isPermitted = [author, whisperTo].some((it) => it && context.mayWrite(it.userId, key));
  const edit = newestEdit(notes, author.userId);
  const isUnconfirmed = [recordPlace(id), edit?.position].some(
    (it) => it && context.isUnconfirmed(it),
  );
  return {
    ...judged,
    ...(text !== undefined && { text: judged.versions?.at(-1)?.text ?? text }),
    ...(answers !== undefined && { replyTo: context.quote(answers, id) }),
    ...(seenBy.length > 0 && { seenBy }),
    ...(!isPermitted && { isUnpermitted: true }),
    ...(isUnconfirmed && { isUnconfirmed }),
  } satisfies MessageMarks;
}

function retractionMarks({ author }: RetractedEntry, origin: Origin, context: MarkContext) {
  const valid = notesOf(origin, author.userId, context).filter(
    (it) => it.kind === 'retract' && (it.isByOwner || it.user === author.userId),
  );
  const own = valid.find(({ user }) => user === context.self);
  const by = valid.some(({ user }) => user === author.userId) ? undefined : valid[0];
  return {
    ...(by && { by: context.person(by.user) }),
    ...(own && { unreached: context.unreached(own.position) }),
  };
}

/** Has no fields for an entry that cannot be answered. */
export function quoteOf(entry: Entry): Quote {
  const { id: entryId, author, kind } = entry;
  if (kind === 'retracted') return { entryId, author, kind };
  if (!isTextOrFile(entry)) return {};
  const whole = entry.kind === 'text' ? entry.text : (entry.folder?.name ?? entry.name);
  // Without half of a surrogate pair at the end.
  const start = whole.slice(0, QUOTE_CHARACTERS_MAX).replace(/\p{Surrogate}$/u, '');
  return { entryId, author, kind: entry.kind, text: start === whole ? whole : `${start}…` };
}
