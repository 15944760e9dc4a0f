// What a person's devices share about one pool. Features keep values of their own in `shared`, under keys that begin with
// the pool's id.

import {
  array,
  FULL_NAME_BYTES_MAX,
  fromHex,
  map,
  oneOf,
  type Ref,
  SHARED_SECTION_VALUES_MAX,
  slotOf,
  text,
  toHex,
  tuple,
  uint,
} from '@rockpool/protocol';
import type { SharedValues } from '../identity/values/shared-values.ts';
import type { Ignored } from '../view/pool.ts';

/** Hex digits of a random id that are enough to tell it from the others of one person. */
export const SHORT_ID_DIGITS = 16;
const listedSchema = map({ name: text(FULL_NAME_BYTES_MAX) });
const placeSchema = map({ v: oneOf(1), place: oneOf('pinned', 'archived') });
const ignoredSchema = oneOf('muted', 'blocked');
const bitSchema = oneOf(0, 1);
/** This many runs of read messages fit into a shared value. Further ones stay unread on the other devices. */
const READ_RUNS_MAX = 300;
/** [OWN-13] The rest of a section is for the marks that other devices add at the same time. */
const READ_MARKERS_PER_SECTION = 0.9 * SHARED_SECTION_VALUES_MAX;
const readRunsSchema = array(tuple(text(128), uint(), uint()), READ_RUNS_MAX);

type ReadRuns = readonly (readonly [logKey: string, from: number, to: number])[];

/** [PER-15] */
export const ORDER_SECTION = 'order';

/** A key with the whole id would wake the pool on the person's other devices. */
export function orderKey(pool: string): string {
  return pool.slice(0, SHORT_ID_DIGITS);
}

/** The pools that the person's devices have listed. */
export function listedPools(values: SharedValues): readonly Ref[] {
  return values.keys('pool').flatMap((key) => {
    const id = fromHex(key);
    const isListed = id?.length === 32 && values.get('pool', key, listedSchema) !== undefined;
    return isListed ? [[slotOf(id), id] as const] : [];
  });
}

export class PoolValues {
  readonly shared: SharedValues;
  readonly #pool: string;
  readonly #marks: string;
  readonly #device: string;

  constructor(values: SharedValues, pool: Ref, device: Uint8Array) {
    this.shared = values;
    this.#device = toHex(device);
    this.#pool = toHex(pool[1]);
    this.#marks = `read.${this.#pool.slice(0, SHORT_ID_DIGITS)}`;
  }

  /** Whether one of these values is about this pool. */
  isAmong(section: string, keys: readonly string[]): boolean {
    return (
      section.startsWith(this.#marks) ||
      section === 'ignored' ||
      keys.some((key) => key.startsWith(this.#pool))
    );
  }

  /** The name under which another device knows the pool. */
  get listedName(): string | undefined {
    return this.shared.get('pool', this.#pool, listedSchema)?.name || undefined;
  }

  /** Sorts the pool among the others while it has no entries here. 0 if no device has saved a time. */
  get listedMs(): number {
    return this.shared.version(ORDER_SECTION, orderKey(this.#pool));
  }

  /** [OWN-12] */
  get listPlace(): 'pinned' | 'archived' | undefined {
    return this.shared.get('list', this.#pool, placeSchema)?.place;
  }

  /** Puts the pool on the person's list, or takes it off. */
  async list(isMember: boolean, name = this.listedName ?? ''): Promise<void> {
    const listed = this.shared.get('pool', this.#pool, listedSchema);
    if (listed?.name === (isMember ? name : undefined)) return;
    await this.shared.set('pool', this.#pool, isMember ? { name } : undefined);
    if (!isMember && this.listedMs > 0)
      await this.shared.set(ORDER_SECTION, orderKey(this.#pool), undefined);
  }

  /** Whether the person's always-on devices take part in the pool. */
  get isKept(): boolean {
    return this.shared.get('keep', this.#pool, bitSchema) !== 0;
  }

  setKept(isKept: boolean): Promise<void> {
    return this.shared.set('keep', this.#pool, isKept ? 1 : 0);
  }

  /** The users (hex) that the person muted in this pool, or blocked in any. */
  ignored(): ReadonlyMap<string, Ignored> {
    const prefix = `${this.#pool}.`;
    const ignored = new Map<string, Ignored>();
    for (const key of this.shared.keys('ignored').toSorted()) {
      const [user, how] = [
        key.slice(prefix.length),
        this.shared.get('ignored', key, ignoredSchema),
      ];
      const isMuted = how === 'muted' && key.startsWith(prefix) && !ignored.has(user);
      if (isMuted || how === 'blocked') ignored.set(user, how);
    }
    return ignored;
  }

  /** Whether the person has muted or blocked the user in this very pool. */
  wasIgnoredHere(user: string): boolean {
    return this.shared.get('ignored', `${this.#pool}.${user}`, ignoredSchema) !== undefined;
  }

  /** A block is stored under the pool in which it was made. It is lifted from any pool. */
  async setIgnored(user: string, how: Ignored | undefined): Promise<void> {
    const { shared } = this;
    const own = `${this.#pool}.${user}`;
    const isLifted = (key: string) =>
      how !== 'blocked' &&
      key !== own &&
      key.endsWith(`.${user}`) &&
      shared.get('ignored', key, ignoredSchema) === 'blocked';
    const lifted = shared
      .keys('ignored')
      .filter(isLifted)
      .map((key) => shared.set('ignored', key, undefined));
    await Promise.all([...lifted, shared.set('ignored', own, how)]);
  }

  /** How many records of a log the person has read. The mark is the version of its value, so it cannot go back. */
  readLength(logKey: string): number {
    const key = readMarkerKey(logKey);
    return Math.max(...this.#readMarkerSections().map((name) => this.shared.version(name, key)));
  }

  markRead(logKey: string, length: number): Promise<void> {
    const [{ shared }, names, key] = [this, this.#readMarkerSections(), readMarkerKey(logKey)];
    const name =
      names.find((it) => shared.version(it, key) > 0) ??
      names.find((it) => (shared.sections.get(it)?.values.size ?? 0) < READ_MARKERS_PER_SECTION);
    return shared.raise(name ?? this.#marks, key, length);
  }

  /** [OWN-13] Each renewal of a member's device takes one more mark. The last section is one that does not exist yet. */
  #readMarkerSections(): readonly string[] {
    const names = [this.#marks];
    while (this.shared.sections.has(names.at(-1) ?? ''))
      names.push(`${this.#marks}.${names.length}`);
    return names;
  }

  /** What the person has read beyond the marks. Each device has a value of its own, so that none replaces another's. */
  readRuns(): ReadRuns {
    const keys = this.shared.keys('shown').filter((key) => key.startsWith(this.#pool));
    return keys.flatMap((key) => this.shared.get('shown', key, readRunsSchema) ?? []);
  }

  async setReadRuns(runs: ReadRuns): Promise<void> {
    const key = `${this.#pool}.${this.#device.slice(0, SHORT_ID_DIGITS)}`;
    if (runs.length === 0 && !this.shared.get('shown', key, readRunsSchema)) return;
    await this.shared.set('shown', key, runs.length > 0 ? runs.slice(-READ_RUNS_MAX) : undefined);
  }
}

/** The key includes the device id, because a member could choose the same incarnation as the log of another member. */
function readMarkerKey(logKey: string): string {
  return logKey
    .split('/')
    .map((id) => id.slice(0, SHORT_ID_DIGITS))
    .join('.');
}
