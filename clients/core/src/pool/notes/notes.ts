// Notes are the records of second logs that say something about one message: a reply, an edit, a reaction and so on. They
// come in any order, more than once, and often before their message, so who may write which is judged later (marks.ts).

import { type SecondBody, toHex } from '@rockpool/protocol';
import { isBlank } from '../../base/text/clean-text.ts';
import { asEmoji } from '../../features/reactions/emoji.ts';
import { EDITS_KEPT_MAX, NOTES_PER_PERSON_MAX, REACTIONS_PER_PERSON_MAX } from '../../limits.ts';
import { type HeldRecord, type Position, positionOf } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { compareKeys, keyOf, type TimelineKey } from '../../records/timeline.ts';

const KINDS = [
  'reply',
  'edit',
  'reaction',
  'retract',
  'pin',
  'important',
  'confirm',
  'acknowledge',
  'mention',
] as const;
/** [REC-15] What an author says about an own message counts also while it is unconfirmed. */
const AUTHORS_KINDS = ['reply', 'edit', 'retract', 'mention'];
type NoteKind = (typeof KINDS)[number];
type NoteBody = Extract<SecondBody, { readonly kind: NoteKind }>;

/** Has no bytes of its record, which would keep a whole frame in memory. */
export interface Note {
  readonly kind: NoteKind;
  /** The author (hex). */
  readonly user: string;
  readonly isByOwner: boolean;
  readonly key: TimelineKey;
  readonly position: Position;
  readonly isOn: boolean;
  /** The text of an edit, the emoji of a reaction, or the record id (hex) that a reply answers. */
  readonly value: string;
  readonly mentioned?: readonly string[];
}

export interface NotesHost {
  /** The member (hex) who wrote the record. */
  authorOf(record: HeldRecord): string | undefined;
  isByOwner(record: HeldRecord): boolean;
  isUnconfirmed(position: Position): boolean;
}

export class Notes {
  readonly #host: NotesHost;
  /** By the record id of the message (hex), then by author. */
  readonly #notes = new Map<string, Map<string, readonly Note[]>>();
  readonly #countOf = new Map<string, number>();

  constructor(host: NotesHost) {
    this.#host = host;
  }

  /** The notes about a record id (hex), oldest first. */
  about(id: string): readonly Note[] {
    const notes = [...(this.#notes.get(id)?.values() ?? [])].flat();
    return notes.sort((a, b) => compareKeys(a.key, b.key));
  }

  /** Reads a record of any kind. If it changes the notes, returns the new one and the id of its message. */
  add(record: HeldRecord): readonly [id: string, note: Note] | undefined {
    const body = noteBodyOf(record);
    const user = body && this.#host.authorOf(record);
    const content = body && contentOf(body);
    if (body === undefined || user === undefined || content === undefined) return undefined;
    if (!AUTHORS_KINDS.includes(body.kind) && this.#host.isUnconfirmed(positionOf(record)))
      return undefined;
    const note: Note = {
      kind: body.kind,
      user,
      isByOwner: this.#host.isByOwner(record),
      key: keyOf(record),
      position: positionOf(record),
      ...content,
    };
    const id = toHex(body.of);
    const before = this.#notes.get(id)?.get(user) ?? [];
    const after = withNote(before, note);
    const isFull = (this.#countOf.get(user) ?? 0) >= NOTES_PER_PERSON_MAX;
    if (!after.includes(note) || (isFull && after.length > before.length)) return undefined;
    this.#set(id, user, after);
    return [id, note];
  }

  /** Returns the id of the message whose note the record was. */
  remove(record: HeldRecord): string | undefined {
    const body = noteBodyOf(record);
    const id = body && toHex(body.of);
    const isOther = ([key, seq]: Position) => key !== record.logKey || seq !== record.header.seq;
    return id !== undefined && this.#keep(id, isOther) ? id : undefined;
  }

  /** Removes the notes of a log from seq `length` on. Returns the ids of their messages. */
  cut(logKey: string, length: number): readonly string[] {
    const counts = ([key, seq]: Position) => key !== logKey || seq < length;
    return [...this.#notes.keys()].filter((id) => this.#keep(id, counts));
  }

  /** False if all notes of the message stay. */
  #keep(id: string, stays: (position: Position) => boolean): boolean {
    let isChanged = false;
    for (const [user, notes] of this.#notes.get(id) ?? []) {
      const kept = notes.filter(({ position }) => stays(position));
      if (kept.length < notes.length) this.#set(id, user, kept);
      isChanged ||= kept.length < notes.length;
    }
    return isChanged;
  }

  #set(id: string, user: string, notes: readonly Note[]): void {
    const byUser = this.#notes.get(id) ?? new Map<string, readonly Note[]>();
    const added = notes.length - (byUser.get(user)?.length ?? 0);
    this.#countOf.set(user, (this.#countOf.get(user) ?? 0) + added);
    if (notes.length > 0) byUser.set(user, notes);
    else byUser.delete(user);
    if (byUser.size > 0) this.#notes.set(id, byUser);
    else this.#notes.delete(id);
  }
}

function noteBodyOf(record: HeldRecord): NoteBody | undefined {
  const isNote = KINDS.some((kind) => kind === record.header.kind);
  const body = isNote ? secondBodyOf(record) : undefined;
  return body?.kind === 'unknown' ? undefined : (body as NoteBody | undefined);
}

/** Undefined for a reaction that is no emoji, and for a blank edit. */
function contentOf(body: NoteBody): Pick<Note, 'isOn' | 'value' | 'mentioned'> | undefined {
  const isOn = !('on' in body) || body.on === 1;
  switch (body.kind) {
    case 'reply':
      return { isOn, value: toHex(body.to) };
    case 'edit':
      return isBlank(body.text) ? undefined : { isOn, value: body.text };
    case 'reaction': {
      const value = asEmoji(body.emoji);
      return value === undefined ? undefined : { isOn, value };
    }
    case 'mention':
      return { isOn, value: '', mentioned: body.users.map(toHex) };
    default:
      return { isOn, value: '' };
  }
}

/**
 * Adds a note to those of one person about one message, and drops the ones that it replaces. Ignores duplicates. The
 * result does not depend on the order in which notes arrive.
 */
function withNote(notes: readonly Note[], added: Note): readonly Note[] {
  const { kind, value } = added;
  if (notes.some(({ key }) => compareKeys(key, added.key) === 0)) return notes;
  const alike = [...notes.filter((it) => it.kind === kind), added];
  alike.sort((a, b) => compareKeys(b.key, a.key));
  const newest = alike.find((it) => it.value === value);
  // Reactions that were taken back need places too, or they would come back when their older record is read.
  const kept =
    kind === 'reaction'
      ? alike
          .filter((it) => it.value !== value || it === newest)
          .slice(0, 4 * REACTIONS_PER_PERSON_MAX)
      : alike.slice(0, kind === 'edit' ? EDITS_KEPT_MAX : 1);
  return [...notes.filter((it) => it.kind !== kind), ...kept];
}
