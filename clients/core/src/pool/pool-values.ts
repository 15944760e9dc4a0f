// Reads and writes the values that a user's devices share about one pool. Features keep their own values in `shared`,
// under keys that begin with the pool's id.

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

/** Keys use only this many hex digits of an id, which is enough to be unique among the ids that one user has. */
export const SHORT_ID_DIGITS = 16;
const listedSchema = map({ name: text(FULL_NAME_BYTES_MAX) });
const placeSchema = map({ v: oneOf(1), place: oneOf('pinned', 'archived') });
const ignoredSchema = oneOf('muted', 'blocked');
const bitSchema = oneOf(0, 1);
/** A shared value holds this many ranges of read messages. Any others stay unread on the user's other devices. */
const READ_RANGES_MAX = 300;
/**
 * [OWN-13] Shared values are grouped in sections of limited size. A section gets at most this many read markers, to
 * leave room for those that the user's other devices add concurrently.
 */
const READ_MARKERS_PER_SECTION = 0.9 * SHARED_SECTION_VALUES_MAX;
const readRunsSchema = array(tuple(text(128), uint(), uint()), READ_RANGES_MAX);

type ReadRuns = readonly (readonly [logKey: string, from: number, to: number])[];

/** [PER-15] This section of the shared values has the times by which the list of pools is sorted. */
export const ORDER_SECTION = 'order';

/** The id is shortened, because changing a value whose key starts with the full id wakes that pool on other devices. */
export function orderKey(pool: string): string {
  return pool.slice(0, SHORT_ID_DIGITS);
}

/** Returns the user's list of pools, which their devices share. */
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
  readonly #readMarkerSection: string;
  readonly #device: string;

  constructor(values: SharedValues, pool: Ref, device: Uint8Array) {
    this.shared = values;
    this.#device = toHex(device);
    this.#pool = toHex(pool[1]);
    this.#readMarkerSection = `read.${this.#pool.slice(0, SHORT_ID_DIGITS)}`;
  }

  /** Returns true if any of the values with these keys is about this pool. */
  isAmong(section: string, keys: readonly string[]): boolean {
    return (
      section.startsWith(this.#readMarkerSection) ||
      section === 'ignored' ||
      keys.some((key) => key.startsWith(this.#pool))
    );
  }

  /** Returns the pool's name as it is stored in the list of pools that the user's devices share. */
  get listedName(): string | undefined {
    return this.shared.get('pool', this.#pool, listedSchema)?.name || undefined;
  }

  /**
   * Returns the time by which the pool is sorted among the other pools while it has no entries on this device, or 0 if
   * no device has saved a time.
   */
  get listedMs(): number {
    return this.shared.version(ORDER_SECTION, orderKey(this.#pool));
  }

  /** [OWN-12] Returns whether the user has pinned or archived the pool in their list of pools. */
  get listPlace(): 'pinned' | 'archived' | undefined {
    return this.shared.get('list', this.#pool, placeSchema)?.place;
  }

  /** Adds the pool to the user's list of pools, or removes it from the list. */
  async list(isMember: boolean, name = this.listedName ?? ''): Promise<void> {
    const listed = this.shared.get('pool', this.#pool, listedSchema);
    if (listed?.name === (isMember ? name : undefined)) return;
    await this.shared.set('pool', this.#pool, isMember ? { name } : undefined);
    if (!isMember && this.listedMs > 0)
      await this.shared.set(ORDER_SECTION, orderKey(this.#pool), undefined);
  }

  /** Returns true if the user's always-on devices take part in the pool. */
  get isKept(): boolean {
    return this.shared.get('keep', this.#pool, bitSchema) !== 0;
  }

  setKept(isKept: boolean): Promise<void> {
    return this.shared.set('keep', this.#pool, isKept ? 1 : 0);
  }

  /** Returns the users (hex ids) whom this user has muted in this pool, or blocked in any pool. */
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

  /** Returns true if the given user was muted or blocked in this very pool. */
  wasIgnoredHere(user: string): boolean {
    return this.shared.get('ignored', `${this.#pool}.${user}`, ignoredSchema) !== undefined;
  }

  /** Blocking a user is stored under the pool in which it was done, but can be undone from any pool. */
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

  /**
   * Returns how many records of a log the user has read. That number is stored as the shared value's version number,
   * where the highest wins, so it can never decrease.
   */
  readLength(logKey: string): number {
    const key = readMarkerKey(logKey);
    return Math.max(...this.#readMarkerSections().map((name) => this.shared.version(name, key)));
  }

  markRead(logKey: string, length: number): Promise<void> {
    const [{ shared }, names, key] = [this, this.#readMarkerSections(), readMarkerKey(logKey)];
    const name =
      names.find((it) => shared.version(it, key) > 0) ??
      names.find((it) => (shared.sections.get(it)?.values.size ?? 0) < READ_MARKERS_PER_SECTION);
    return shared.raise(name ?? this.#readMarkerSection, key, length);
  }

  /**
   * [OWN-13] Returns the names of the sections with this pool's read markers, followed by the next unused name. There
   * may be several, because each log needs a marker, and each key renewal of a member's device starts new logs.
   */
  #readMarkerSections(): readonly string[] {
    const names = [this.#readMarkerSection];
    while (this.shared.sections.has(names.at(-1) ?? ''))
      names.push(`${this.#readMarkerSection}.${names.length}`);
    return names;
  }

  /**
   * Returns the ranges of messages that the user has read beyond the read markers. Each device stores its ranges in a
   * shared value of its own, so that no device overwrites another's.
   */
  readRuns(): ReadRuns {
    const keys = this.shared.keys('shown').filter((key) => key.startsWith(this.#pool));
    return keys.flatMap((key) => this.shared.get('shown', key, readRunsSchema) ?? []);
  }

  async setReadRuns(runs: ReadRuns): Promise<void> {
    const key = `${this.#pool}.${this.#device.slice(0, SHORT_ID_DIGITS)}`;
    if (runs.length === 0 && !this.shared.get('shown', key, readRunsSchema)) return;
    await this.shared.set('shown', key, runs.length > 0 ? runs.slice(-READ_RANGES_MAX) : undefined);
  }
}

/** The key includes the device id, because a member could give their log the same id (incarnation) as another's. */
function readMarkerKey(logKey: string): string {
  return logKey
    .split('/')
    .map((id) => id.slice(0, SHORT_ID_DIGITS))
    .join('.');
}
