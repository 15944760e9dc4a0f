// Notes are the records of second logs that say something about one message: a reply, an edit, a reaction and so on. They
// come in any order, more than once, and often before their message, so who may write which is judged when a message is marked.

import type { Bytes, SecondBodies, SecondKind } from '@rockpool/protocol';
import { toHex } from '@rockpool/protocol';
import { type Position, positionOf, type StoredRecord } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { compareKeys, keyOf, type TimelineKey } from '../../records/timeline.ts';
import { RELATIONS_PER_PERSON_MAX } from '../limits.ts';

/** A note keeps no bytes of its record, because they would keep a whole frame in memory. */
export interface Relation<Value = unknown> {
  readonly kind: string;
  /** The author (hex). */
  readonly user: string;
  readonly isByOwner: boolean;
  readonly key: TimelineKey;
  readonly position: Position;
  readonly value: Value;
}

interface RelationRules<Body, Value> {
  /** What the note says. Undefined if it does not count. */
  read(body: Body): Value | undefined;
  /** How many of the newest notes of one person about one message are kept. One by default. */
  readonly kept?: number;
  /** A note replaces the earlier ones of its person with the same subject. */
  subjectOf?(value: Value): string;
  /** [REC-15] What an author says about an own message counts also while it is unconfirmed. */
  readonly countsUnconfirmed?: true;
  /** Whether the message must be fetched from the store for this note, however old it is. */
  fetchesMessage?(relation: Relation<Value>): boolean;
}

export interface RelationKind<Value = unknown> extends RelationRules<unknown, Value> {
  readonly kind: SecondKind;
  has(relation: Relation): relation is Relation<Value>;
}

type KindOfRelation = {
  [K in SecondKind]: SecondBodies[K] extends { of: Bytes } ? K : never;
}[SecondKind];

/** Declares how the records of a kind are read as notes. */
export function relationKind<Kind extends KindOfRelation, Value>(
  kind: Kind,
  rules: RelationRules<SecondBodies[Kind], Value>,
): RelationKind<Value> {
  return { ...rules, kind, has: (relation): relation is Relation<Value> => relation.kind === kind };
}

export interface RelationsDeps {
  /** The member (hex) who wrote the record. */
  authorOf(record: StoredRecord): string | undefined;
  isByOwner(record: StoredRecord): boolean;
  isUnconfirmed(position: Position): boolean;
}

export class Relations {
  readonly #deps: RelationsDeps;
  readonly #kinds = new Map<string, RelationKind>();
  /** By the record id of the message (hex), then by author. */
  readonly #relations = new Map<string, Map<string, readonly Relation[]>>();
  readonly #countOf = new Map<string, number>();

  constructor(deps: RelationsDeps) {
    this.#deps = deps;
  }

  addKind(kind: RelationKind): void {
    if (this.#kinds.has(kind.kind)) throw new Error(`two parts read the notes ${kind.kind}`);
    this.#kinds.set(kind.kind, kind);
  }

  /** The notes about a record id (hex), oldest first. */
  about(id: string): readonly Relation[] {
    const kept = this.#relations.get(id);
    if (kept === undefined) return [];
    return [...kept.values()].flat().sort((a, b) => compareKeys(a.key, b.key));
  }

  /** Reads a record of any kind. If it changes the notes, returns the new one, its kind, and the id of its message. */
  add(
    record: StoredRecord,
  ): readonly [id: string, relation: Relation, kind: RelationKind] | undefined {
    const { kind, body, id } = this.#parse(record) ?? {};
    const user = body && this.#deps.authorOf(record);
    const value = body && kind?.read(body);
    if (!kind || id === undefined || user === undefined || value === undefined) return undefined;
    if (!kind.countsUnconfirmed && this.#deps.isUnconfirmed(positionOf(record))) return undefined;
    const relation: Relation = {
      kind: kind.kind,
      user,
      isByOwner: this.#deps.isByOwner(record),
      key: keyOf(record),
      position: positionOf(record),
      value,
    };
    const before = this.#relations.get(id)?.get(user) ?? [];
    const after = withRelation(before, relation, kind);
    const isFull = (this.#countOf.get(user) ?? 0) >= RELATIONS_PER_PERSON_MAX;
    if (!after.includes(relation) || (isFull && after.length > before.length)) return undefined;
    this.#set(id, user, after);
    return [id, relation, kind];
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
    return [...this.#relations.keys()].filter((id) => this.#keep(id, counts));
  }

  /** False if all notes of the message stay. */
  #keep(id: string, stays: (position: Position) => boolean): boolean {
    let isChanged = false;
    for (const [user, relations] of this.#relations.get(id) ?? []) {
      const kept = relations.filter(({ position }) => stays(position));
      if (kept.length < relations.length) this.#set(id, user, kept);
      isChanged ||= kept.length < relations.length;
    }
    return isChanged;
  }

  #set(id: string, user: string, relations: readonly Relation[]): void {
    const byUser = this.#relations.get(id) ?? new Map<string, readonly Relation[]>();
    const added = relations.length - (byUser.get(user)?.length ?? 0);
    this.#countOf.set(user, (this.#countOf.get(user) ?? 0) + added);
    if (relations.length > 0) byUser.set(user, relations);
    else byUser.delete(user);
    if (byUser.size > 0) this.#relations.set(id, byUser);
    else this.#relations.delete(id);
  }
}

/**
 * Adds a note to those of one person about one message, and drops the ones that it replaces. Ignores duplicates. The
 * result does not depend on the order in which notes arrive.
 */
function withRelation(
  relations: readonly Relation[],
  added: Relation,
  kind: RelationKind,
): readonly Relation[] {
  if (relations.some(({ key }) => compareKeys(key, added.key) === 0)) return relations;
  const alike = [...relations.filter(kind.has), added].sort((a, b) => compareKeys(b.key, a.key));
  const subject = kind.subjectOf?.(added.value);
  const isRival = ({ value }: Relation) =>
    subject !== undefined && kind.subjectOf?.(value) === subject;
  const newest = alike.find(isRival);
  const kept = alike.filter((it) => it === newest || !isRival(it)).slice(0, kind.kept ?? 1);
  return [...relations.filter((it) => it.kind !== kind.kind), ...kept];
}
