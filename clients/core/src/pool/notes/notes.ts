// Notes are the records of second logs that say something about one message: a reply, an edit, a reaction and so on. They
// come in any order, more than once, and often before their message, so who may write which is judged when a message is marked.

import type { Bytes, SecondBodies, SecondKind } from '@rockpool/protocol';
import { toHex } from '@rockpool/protocol';
import { type Position, positionOf, type StoredRecord } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { compareKeys, keyOf, type TimelineKey } from '../../records/timeline.ts';
import { NOTES_PER_PERSON_MAX } from '../limits.ts';

/** A note keeps no bytes of its record, because they would keep a whole frame in memory. */
export interface Note<Value = unknown> {
  readonly kind: string;
  /** The author (hex). */
  readonly user: string;
  readonly isByOwner: boolean;
  readonly key: TimelineKey;
  readonly position: Position;
  readonly value: Value;
}

interface NoteRules<Body, Value> {
  /** What the note says. Undefined if it does not count. */
  read(body: Body): Value | undefined;
  /** How many of the newest notes of one person about one message are kept. One by default. */
  readonly kept?: number;
  /** A note replaces the earlier ones of its person with the same subject. */
  subjectOf?(value: Value): string;
  /** [REC-15] What an author says about an own message counts also while it is unconfirmed. */
  readonly countsUnconfirmed?: true;
  /** Whether the message must be fetched from the store for this note, however old it is. */
  fetchesMessage?(note: Note<Value>): boolean;
}

export interface NoteKind<Value = unknown> extends NoteRules<unknown, Value> {
  readonly kind: SecondKind;
  has(note: Note): note is Note<Value>;
}

type KindOfNote = {
  [K in SecondKind]: SecondBodies[K] extends { of: Bytes } ? K : never;
}[SecondKind];

/** Declares how the records of a kind are read as notes. */
export function noteKind<Kind extends KindOfNote, Value>(
  kind: Kind,
  rules: NoteRules<SecondBodies[Kind], Value>,
): NoteKind<Value> {
  return { ...rules, kind, has: (note): note is Note<Value> => note.kind === kind };
}

export interface NotesDeps {
  /** The member (hex) who wrote the record. */
  authorOf(record: StoredRecord): string | undefined;
  isByOwner(record: StoredRecord): boolean;
  isUnconfirmed(position: Position): boolean;
}

export class Notes {
  readonly #deps: NotesDeps;
  readonly #kinds = new Map<string, NoteKind>();
  /** By the record id of the message (hex), then by author. */
  readonly #notes = new Map<string, Map<string, readonly Note[]>>();
  readonly #countOf = new Map<string, number>();

  constructor(deps: NotesDeps) {
    this.#deps = deps;
  }

  addKind(kind: NoteKind): void {
    if (this.#kinds.has(kind.kind)) throw new Error(`two parts read the notes ${kind.kind}`);
    this.#kinds.set(kind.kind, kind);
  }

  /** The notes about a record id (hex), oldest first. */
  about(id: string): readonly Note[] {
    const kept = this.#notes.get(id);
    if (kept === undefined) return [];
    return [...kept.values()].flat().sort((a, b) => compareKeys(a.key, b.key));
  }

  /** Reads a record of any kind. If it changes the notes, returns the new one, its kind, and the id of its message. */
  add(record: StoredRecord): readonly [id: string, note: Note, kind: NoteKind] | undefined {
    const { kind, body, id } = this.#parse(record) ?? {};
    const user = body && this.#deps.authorOf(record);
    const value = body && kind?.read(body);
    if (!kind || id === undefined || user === undefined || value === undefined) return undefined;
    if (!kind.countsUnconfirmed && this.#deps.isUnconfirmed(positionOf(record))) return undefined;
    const note: Note = {
      kind: kind.kind,
      user,
      isByOwner: this.#deps.isByOwner(record),
      key: keyOf(record),
      position: positionOf(record),
      value,
    };
    const before = this.#notes.get(id)?.get(user) ?? [];
    const after = withNote(before, note, kind);
    const isFull = (this.#countOf.get(user) ?? 0) >= NOTES_PER_PERSON_MAX;
    if (!after.includes(note) || (isFull && after.length > before.length)) return undefined;
    this.#set(id, user, after);
    return [id, note, kind];
  }

  /** `id` is that of the message (hex). */
  #parse(record: StoredRecord) {
    const kind = this.#kinds.get(record.header.kind);
    const body = kind && secondBodyOf(record);
    const of = body && 'of' in body ? body.of : undefined;
    return kind && of instanceof Uint8Array ? { kind, body, id: toHex(of) } : undefined;
  }

  /** Returns the id of the message whose note the record was. */
  remove(record: StoredRecord): string | undefined {
    const id = this.#parse(record)?.id;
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

/**
 * Adds a note to those of one person about one message, and drops the ones that it replaces. Ignores duplicates. The
 * result does not depend on the order in which notes arrive.
 */
function withNote(notes: readonly Note[], added: Note, kind: NoteKind): readonly Note[] {
  if (notes.some(({ key }) => compareKeys(key, added.key) === 0)) return notes;
  const alike = [...notes.filter(kind.has), added].sort((a, b) => compareKeys(b.key, a.key));
  const subject = kind.subjectOf?.(added.value);
  const isRival = ({ value }: Note) => subject !== undefined && kind.subjectOf?.(value) === subject;
  const newest = alike.find(isRival);
  const kept = alike.filter((it) => it === newest || !isRival(it)).slice(0, kind.kept ?? 1);
  return [...notes.filter((it) => it.kind !== kind.kind), ...kept];
}
