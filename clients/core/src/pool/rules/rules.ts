// Derives what a pool allows, currently and at earlier times, from the `setting` records of its owners.

import { POOL_NAME_BYTES_MAX, toCleanLine } from '@rockpool/protocol';
import { nameFailure } from '../../base/text/name-failure.ts';
import { type Position, positionOf, type StoredRecord } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { compareKeys, keyOf, type TimelineKey } from '../../records/timeline.ts';
import { DEFAULT_RULES } from '../../view/default-rules.ts';
import type { SettingEntry } from '../../view/entries.ts';
import type { PoolRules } from '../../view/pool.ts';
import { CONFIRMATIONS_MAX, KEPT_DAYS_MAX } from '../limits.ts';

export const DAY_MS = 24 * 3600 * 1000;
/** [BOX-5] The key of the setting that turns the mailbox on or off. This setting is not part of `PoolRules`. */
export const MAILBOX_SETTING = 'mailbox';
/** [BKP-7] The key of the setting that turns the pool backup on or off. This setting is not part of `PoolRules`. */
export const BACKUP_SETTING = 'backup';

/** The content of a `setting` record that changes a rule, renames the pool or silences a member. */
export interface Setting extends Pick<SettingEntry, 'key' | 'value' | 'folder'> {
  /** The member (hex id) whom a `silence` setting is about. */
  readonly whom?: string;
}

export interface Change {
  readonly setting: Setting;
  readonly author: string;
  readonly wasStored: boolean;
  readonly position: Position;
  readonly poolSeq: number;
  readonly key: TimelineKey;
  readonly rule: Partial<PoolRules>;
  readonly isUnconfirmed: boolean;
  /** All rules as they are after this change. */
  readonly after: PoolRules;
}

/** Returns undefined if this version does not know the rule or the value. */
export function parseRule(name: string, value: string): Partial<PoolRules> | undefined {
  const number = /^\d{1,5}$/.test(value) ? Number(value) : Number.NaN;
  if (name === 'writers' && (value === 'everybody' || value === 'owners')) return { [name]: value };
  if (name === 'history' && (value === 'all' || value === 'sinceJoining')) return { [name]: value };
  if (name === 'confirmations' && number >= 1 && number <= CONFIRMATIONS_MAX) {
    return { [name]: number };
  }
  return name === 'keptDays' && number <= KEPT_DAYS_MAX ? { [name]: number } : undefined;
}

/** Returns the rule that a record sets, if any, without checking who wrote the record. */
export function ruleIn(record: StoredRecord): Partial<PoolRules> | undefined {
  const body = record.header.kind === 'setting' ? secondBodyOf(record) : undefined;
  return body?.kind === 'setting' ? parseRule(body.key, body.value) : undefined;
}

/** Returns undefined if the record is not a setting, or if this version does not know the key or the value. */
export function settingOf(record: StoredRecord): Setting | undefined {
  const body = record.header.kind === 'setting' ? secondBodyOf(record) : undefined;
  if (body?.kind !== 'setting') return undefined;
  const { key, value } = body;
  if (key === 'name') {
    const isName = toCleanLine(value) === value && !nameFailure(value, POOL_NAME_BYTES_MAX);
    return isName ? { key, value } : undefined;
  }
  if (key === 'silence') {
    const [, whom, state] = /^([0-9a-f]{64}) (on|off)$/.exec(value) ?? [];
    return whom && state ? { key, value: state, whom } : undefined;
  }
  const rule = parseRule(key, value);
  return rule && { key: key as Setting['key'], value: `${Object.values(rule)[0]}` };
}

export interface RulesDeps {
  authorOf(record: StoredRecord): string | undefined;
  citesOwnership(record: StoredRecord): boolean;
  isUnconfirmed(position: Position): boolean;
  /** Called when the rules have changed. The rules that applied before `sinceMs` are unaffected. */
  changed(sinceMs: number): void;
}

/**
 * The chain seq that a record cites, and the record's time. Together they tell whether the record was written before
 * somebody joined.
 */
export type Written = Pick<StoredRecord['header'], 'poolSeq' | 'ms'>;

export class Rules {
  readonly #deps: RulesDeps;
  /**
   * All changes, sorted by the chain entry that they cite and then by time. A former owner's change counts only if it
   * cites an entry from when they were an owner, so it cannot overrule a later change.
   */
  #all: readonly Change[] = [];
  /** The changes that take effect: all confirmed ones, and unconfirmed ones that hide messages or keep them longer. */
  #effectiveChanges: readonly Change[] = [];

  constructor(deps: RulesDeps) {
    this.#deps = deps;
  }

  /** Returns the current rules. The result is the DEFAULT_RULES object itself until an owner changes something. */
  get current(): PoolRules {
    return this.#effectiveChanges.at(-1)?.after ?? DEFAULT_RULES;
  }

  /** Returns the changes that take effect, oldest first. */
  get changes(): readonly Change[] {
    return this.#effectiveChanges;
  }

  /** [CON-14] Returns the name that an owner has given the pool. */
  get name(): string | undefined {
    return this.#effectiveChanges.findLast(({ setting }) => setting.key === 'name')?.setting.value;
  }

  /** Returns true if newcomers get no earlier messages, or got none during some period. */
  get hasHiddenHistory(): boolean {
    return this.#effectiveChanges.some(({ rule }) => rule.history === 'sinceJoining');
  }

  /** Returns the position of the record that last opened the history to newcomers. */
  get opened(): Position | undefined {
    return this.#effectiveChanges.findLast(({ rule }) => rule.history === 'all')?.position;
  }

  /** Returns the positions of the unconfirmed settings that take effect. */
  get unconfirmed(): readonly Position[] {
    return this.#effectiveChanges.flatMap(({ isUnconfirmed, position }) =>
      isUnconfirmed ? [position] : [],
    );
  }

  at(key: TimelineKey): PoolRules {
    return (
      this.#effectiveChanges.findLast((it) => compareKeys(it.key, key) < 0)?.after ?? DEFAULT_RULES
    );
  }

  /**
   * Returns the time before which messages have expired at `nowMs`. A limit that was lifted still counts up to the time
   * of the change, so a device that learns of the change late computes the same time as the others.
   */
  expiredBeforeMs(nowMs: number): number {
    return this.#effectiveChanges.reduce((beforeMs, { after: { keptDays } }, at) => {
      const untilMs = Math.min(nowMs, this.#effectiveChanges[at + 1]?.key.ms ?? nowMs);
      return keptDays === 0 ? beforeMs : Math.max(beforeMs, untilMs - keptDays * DAY_MS);
    }, 0);
  }

  /**
   * Returns true if the member who joined at this chain seq gets no earlier messages, or undefined if no setting is
   * about the history.
   */
  hidesHistoryFrom(joinedSeq: number): boolean | undefined {
    return hidesHistory(this.#effectiveChanges, joinedSeq);
  }

  /**
   * [REC-15] Works like `hidesHistoryFrom`, but for this device's own user. All unconfirmed changes count here, so that
   * this device does not delete messages that such a change has made visible to the user.
   */
  hidesHistoryHere(joinedSeq: number): boolean | undefined {
    return hidesHistory(this.#all, joinedSeq);
  }

  /**
   * Returns true if the pool was hiding its history from newcomers at the chain position `joinedSeq`. Later changes of
   * that setting do not count.
   */
  hidHistoryFrom(joinedSeq: number): boolean | undefined {
    const before = this.#effectiveChanges.filter(({ poolSeq }) => poolSeq < joinedSeq);
    if (!before.some(({ rule }) => rule.history !== undefined)) return undefined;
    return before.at(-1)?.after.history === 'sinceJoining';
  }

  /** Returns true if an owner has opened the history with a record that cites this chain seq or a later seq. */
  wasOpenedSince(seq: number): boolean {
    return this.#effectiveChanges.some(
      ({ rule, poolSeq }) => rule.history === 'all' && poolSeq >= seq,
    );
  }

  /** Accepts a record of any kind, and applies it if it is an owner's setting. */
  add(record: StoredRecord, isNew = false): void {
    const setting = settingOf(record);
    if (setting === undefined || this.#all.some((it) => isChangeFromRecord(it, record))) return;
    const author = this.#deps.authorOf(record);
    if (author === undefined || !this.#deps.citesOwnership(record)) return;
    const rule = parseRule(setting.key, setting.value) ?? {};
    const [position, key, { poolSeq }] = [positionOf(record), keyOf(record), record.header];
    const change = { position, poolSeq, key, rule, isUnconfirmed: false, after: DEFAULT_RULES };
    this.#recompute([...this.#all, { ...change, setting, author, wasStored: !isNew }]);
  }

  remove(record: StoredRecord): void {
    if (record.header.kind === 'setting')
      this.#recompute(this.#all.filter((it) => !isChangeFromRecord(it, record)));
  }

  /** Removes the settings of a log from seq `length` on, because those records no longer count. */
  cut(logKey: string, length: number): void {
    this.#recompute(this.#all.filter(({ position: [key, seq] }) => key !== logKey || seq < length));
  }

  /** Must be called when records have become unconfirmed or confirmed. */
  update(): void {
    this.#recompute(this.#all);
  }

  #recompute(unsorted: readonly Change[]): void {
    const all = unsorted
      .map((it) => ({ ...it, isUnconfirmed: this.#deps.isUnconfirmed(it.position) }))
      .sort((a, b) => a.poolSeq - b.poolSeq || compareKeys(a.key, b.key));
    const isSame = (it: Change, at: number) => it.isUnconfirmed === this.#all[at]?.isUnconfirmed;
    if (all.length === this.#all.length && all.every(isSame)) return;
    const former = this.#effectiveChanges;
    this.#all = applyChanges(all, () => true);
    this.#effectiveChanges = applyChanges(
      all,
      (it, before) => !it.isUnconfirmed || isCautious(it.rule, before),
    );
    this.#deps.changed(firstDifferenceMs(former, this.#effectiveChanges));
  }
}

/** Returns the earliest time among the changes that follow the common prefix of both lists. */
function firstDifferenceMs(a: readonly Change[], b: readonly Change[]): number {
  const index = a.findIndex(({ position }, at) => position !== b[at]?.position);
  const common = index < 0 ? a.length : index;
  const rest = [...a.slice(common), ...b.slice(common)];
  return rest.reduce((ms, { key }) => Math.min(ms, key.ms), Number.POSITIVE_INFINITY);
}

function applyChanges(all: readonly Change[], counts: (it: Change, before: PoolRules) => boolean) {
  const changes: Change[] = [];
  for (const change of all) {
    const before = changes.at(-1)?.after ?? DEFAULT_RULES;
    if (counts(change, before)) changes.push({ ...change, after: rulesAfter(change, before) });
  }
  return changes;
}

function rulesAfter({ rule, setting: { key, value, whom } }: Change, before: PoolRules): PoolRules {
  if (whom === undefined) return key === 'name' ? before : { ...before, ...rule };
  const others = before.silenced?.filter((user) => user !== whom) ?? [];
  return { ...before, silenced: value === 'on' ? [...others, whom] : others };
}

/**
 * [REC-15] Returns true if a change keeps messages for longer, or hides them. Such a change is safe to apply while it
 * is unconfirmed, because a ruling can undo it. Deleting or revealing messages cannot be undone.
 */
function isCautious({ keptDays, history }: Partial<PoolRules>, before: PoolRules): boolean {
  if (keptDays === undefined) return history === 'sinceJoining';
  return (keptDays || Infinity) > (before.keptDays || Infinity);
}

function hidesHistory(changes: readonly Change[], joinedSeq: number): boolean | undefined {
  if (!changes.some(({ rule }) => rule.history !== undefined)) return undefined;
  const since = changes[changes.findLastIndex(({ after }) => after.history === 'all') + 1];
  return since !== undefined && since.poolSeq < joinedSeq;
}

function isChangeFromRecord({ position }: Change, { logKey, header }: StoredRecord): boolean {
  return position[0] === logKey && position[1] === header.seq;
}
