// What a pool allows, now and at earlier times, from the `setting` records of its owners.

import { type HeldRecord, type Position, positionOf } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { compareKeys, keyOf, type TimelineKey } from '../../records/timeline.ts';
import { DEFAULT_RULES } from '../../view/default-rules.ts';
import type { PoolRules } from '../../view/pool.ts';
import { CONFIRMATIONS_MAX, KEPT_DAYS_MAX } from '../limits.ts';

export const DAY_MS = 24 * 3600 * 1000;

interface Change {
  readonly position: Position;
  readonly poolSeq: number;
  readonly key: TimelineKey;
  readonly rule: Partial<PoolRules>;
  /** All rules as they are after this change. */
  after: PoolRules;
}

/** Undefined if this version does not know the rule or the value. */
export function parseRule(name: string, value: string): Partial<PoolRules> | undefined {
  const number = /^\d{1,5}$/.test(value) ? Number(value) : Number.NaN;
  if (name === 'writers' && (value === 'everybody' || value === 'owners')) return { [name]: value };
  if (name === 'history' && (value === 'all' || value === 'sinceJoining')) return { [name]: value };
  if (name === 'confirmations' && number >= 1 && number <= CONFIRMATIONS_MAX) {
    return { [name]: number };
  }
  return name === 'keptDays' && number <= KEPT_DAYS_MAX ? { [name]: number } : undefined;
}

export interface RulesHost {
  isByOwner(record: HeldRecord): boolean;
  changed(): void;
}

/** The link that a record cites, and its time. They tell whether it was written before somebody joined. */
export type Written = Pick<HeldRecord['header'], 'poolSeq' | 'ms'>;

export class Rules {
  readonly #host: RulesHost;
  /** Sorted by the cited link first, so that a former owner, who must cite an old link, cannot overrule a later change. */
  #changes: readonly Change[] = [];

  constructor(host: RulesHost) {
    this.#host = host;
  }

  /** DEFAULT_RULES itself until an owner changes something. */
  get current(): PoolRules {
    return this.#changes.at(-1)?.after ?? DEFAULT_RULES;
  }

  /** Whether newcomers get no earlier messages, or got none for some time. */
  get hasHiddenHistory(): boolean {
    return this.#changes.some(({ rule }) => rule.history === 'sinceJoining');
  }

  /** The record that has last opened the history to newcomers. */
  get opened(): Position | undefined {
    return this.#changes.findLast(({ rule }) => rule.history === 'all')?.position;
  }

  at(key: TimelineKey): PoolRules {
    return this.#changes.findLast((it) => compareKeys(it.key, key) < 0)?.after ?? DEFAULT_RULES;
  }

  /**
   * The time before which messages have expired by now. A limit that was lifted still counts up to the time of the change, so a
   * device that learns of the change late computes the same time as the others.
   */
  expiredBeforeMs(nowMs: number): number {
    return this.#changes.reduce((beforeMs, { after: { keptDays } }, at) => {
      const untilMs = Math.min(nowMs, this.#changes[at + 1]?.key.ms ?? nowMs);
      return keptDays === 0 ? beforeMs : Math.max(beforeMs, untilMs - keptDays * DAY_MS);
    }, 0);
  }

  /** Whether the member who joined with this link gets no earlier messages. Undefined if no setting is about that. */
  hidesHistoryFrom(joinedSeq: number): boolean | undefined {
    if (!this.#changes.some(({ rule }) => rule.history !== undefined)) return undefined;
    const open = this.#changes.findLastIndex(({ after }) => after.history === 'all');
    const since = this.#changes[open + 1];
    return since !== undefined && since.poolSeq < joinedSeq;
  }

  /** Whether the history was hidden from that member when they joined, whatever was set later. */
  hidHistoryFrom(joinedSeq: number): boolean | undefined {
    const before = this.#changes.filter(({ poolSeq }) => poolSeq < joinedSeq);
    if (!before.some(({ rule }) => rule.history !== undefined)) return undefined;
    return before.at(-1)?.after.history === 'sinceJoining';
  }

  /** Whether an owner has opened the history, knowing of the link with this seq. */
  wasOpenedSince(seq: number): boolean {
    return this.#changes.some(({ rule, poolSeq }) => rule.history === 'all' && poolSeq >= seq);
  }

  /** Reads a record of any kind. */
  add(record: HeldRecord): void {
    const body = record.header.kind === 'setting' ? secondBodyOf(record) : undefined;
    const rule = body?.kind === 'setting' ? parseRule(body.key, body.value) : undefined;
    if (rule === undefined || this.#changes.some((it) => isOf(it, record))) return;
    if (!this.#host.isByOwner(record)) return;
    const [position, key, { poolSeq }] = [positionOf(record), keyOf(record), record.header];
    this.#use([...this.#changes, { position, poolSeq, key, rule, after: DEFAULT_RULES }]);
  }

  remove(record: HeldRecord): void {
    if (record.header.kind === 'setting')
      this.#use(this.#changes.filter((it) => !isOf(it, record)));
  }

  /** The records of a log from seq `length` on do not count any more. */
  cut(logKey: string, length: number): void {
    this.#use(this.#changes.filter(({ position: [key, seq] }) => key !== logKey || seq < length));
  }

  #use(changes: Change[]): void {
    if (changes.length === this.#changes.length) return;
    changes.sort((a, b) => a.poolSeq - b.poolSeq || compareKeys(a.key, b.key));
    for (const [at, change] of changes.entries()) {
      change.after = { ...(changes[at - 1]?.after ?? DEFAULT_RULES), ...change.rule };
    }
    this.#changes = changes;
    this.#host.changed();
  }
}

function isOf({ position }: Change, { logKey, header }: HeldRecord): boolean {
  return position[0] === logKey && position[1] === header.seq;
}
