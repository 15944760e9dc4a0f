// Stores relations, the records of second logs that say something about one message: a reply, an edit, a reaction and
// so on. Relations arrive in any order, more than once, and often before their message, so who may write which relation
// is judged when the message is aggregated.

import type { Bytes, SecondBodies, SecondKind } from '@rockpool/protocol';
import { toHex } from '@rockpool/protocol';
import { type Position, positionOf, type StoredRecord } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { compareKeys, keyOf, type TimelineKey } from '../../records/timeline.ts';
import { RELATIONS_PER_PERSON_MAX } from '../limits.ts';

/** A relation holds no slice of its record's bytes, because that would keep the whole received frame in memory. */
export interface Relation<Value = unknown> {
  readonly kind: string;
  /** The author's user id, in hex. */
  readonly user: string;
  readonly isByOwner: boolean;
  readonly key: TimelineKey;
  readonly position: Position;
  readonly value: Value;
}

interface RelationRules<Body, Value> {
  /** Returns the value that the relation carries, or undefined if the relation does not count. */
  read(body: Body): Value | undefined;
  /** How many of one person's newest relations about one message are kept. The default is one. */
  readonly kept?: number;
  /** Returns a key for the value. A relation replaces the same person's earlier relations that have the same key. */
  subjectOf?(value: Value): string;
  /**
   * [REC-15] If set, relations of this kind take effect even while their record is unconfirmed. This is for kinds that
   * authors apply to their own messages, such as edits.
   */
  readonly countsUnconfirmed?: true;
  /** Returns true if this relation requires its message to be fetched from the store, however old the message is. */
  fetchesMessage?(relation: Relation<Value>): boolean;
}

export interface RelationKind<Value = unknown> extends RelationRules<unknown, Value> {
  readonly kind: SecondKind;
  has(relation: Relation): relation is Relation<Value>;
}

type KindOfRelation = {
  [K in SecondKind]: SecondBodies[K] extends { of: Bytes } ? K : never;
}[SecondKind];

/** Declares how the records of a kind are read as relations. */
export function relationKind<Kind extends KindOfRelation, Value>(
  kind: Kind,
  rules: RelationRules<SecondBodies[Kind], Value>,
): RelationKind<Value> {
  return { ...rules, kind, has: (relation): relation is Relation<Value> => relation.kind === kind };
}

export interface RelationsDeps {
  /** Returns the member (hex id) who wrote the record. */
  authorOf(record: StoredRecord): string | undefined;
  isByOwner(record: StoredRecord): boolean;
  isUnconfirmed(position: Position): boolean;
}

export class Relations {
  readonly #deps: RelationsDeps;
  readonly #kinds = new Map<string, RelationKind>();
  /** The relations, by the message's record id (hex) and then by author. */
  readonly #relations = new Map<string, Map<string, readonly Relation[]>>();
  readonly #countOf = new Map<string, number>();

  constructor(deps: RelationsDeps) {
    this.#deps = deps;
  }

  addKind(kind: RelationKind): void {
    if (this.#kinds.has(kind.kind)) throw new Error(`two parts read the notes ${kind.kind}`);
    this.#kinds.set(kind.kind, kind);
  }

  /** Returns the relations about a record id (hex), oldest first. */
  about(id: string): readonly Relation[] {
    const kept = this.#relations.get(id);
    if (kept === undefined) return [];
    return [...kept.values()].flat().sort((a, b) => compareKeys(a.key, b.key));
  }

  /**
   * Reads a record of any kind. If the record changes the relations, returns the id of its message, the new relation
   * and the relation's kind.
   */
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

  /** The returned `id` is the record id (hex) of the message that the relation is about. */
  #parse(record: StoredRecord) {
    const kind = this.#kinds.get(record.header.kind);
    const body = kind && secondBodyOf(record);
    const of = body && 'of' in body ? body.of : undefined;
    return kind && of instanceof Uint8Array ? { kind, body, id: toHex(of) } : undefined;
  }

  /** Removes the record's relation, and returns the id of the message that the relation was about. */
  remove(record: StoredRecord): string | undefined {
    const id = this.#parse(record)?.id;
    const isOther = ([key, seq]: Position) => key !== record.logKey || seq !== record.header.seq;
    return id !== undefined && this.#filterRelations(id, isOther) ? id : undefined;
  }

  /** Removes the relations of a log from seq `length` on. Returns the ids of their messages. */
  cut(logKey: string, length: number): readonly string[] {
    const counts = ([key, seq]: Position) => key !== logKey || seq < length;
    return [...this.#relations.keys()].filter((id) => this.#filterRelations(id, counts));
  }

  /** Keeps only the message's relations for which `stays` is true. Returns false if no relation was removed. */
  #filterRelations(id: string, stays: (position: Position) => boolean): boolean {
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
 * Adds a relation to one person's relations about one message, and drops the relations that it replaces. Duplicates are
 * ignored. The result does not depend on the order in which relations arrive.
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
