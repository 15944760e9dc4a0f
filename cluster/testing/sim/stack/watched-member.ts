// One group on one simulated machine for the checkers: the core of the running process, and the content of
// the disk, decoded from its bytes.

import { decodeStoredValue } from '@rockpool/storage';
import { EMPTY_CONFIGURATION } from '../../../src/core/configuration.ts';
import type { Entry, LogBase } from '../../../src/core/entry.ts';
import type { HardState, Raft, RaftStatus } from '../../../src/core/types.ts';
import { decodeHardState, decodeLogBase } from '../../../src/format/group-records.ts';
import { decodeLogEntries } from '../../../src/format/log-entry.ts';
import { entryKey, KEY_KIND, storeKey } from '../../../src/format/store-key.ts';
import type { SimState } from '../disk.ts';
import type { Watched, WatchedDisk } from '../watched.ts';
import { keyOf, latin1Of } from './cluster-version-model.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SortedMap } from './sorted-map.ts';

/** The log base of an empty disk. */
const START: LogBase = {
  index: 0,
  term: 0,
  checksum: 0,
  entryTimeMs: 0,
  configuration: EMPTY_CONFIGURATION,
};

export class WatchedMember implements Watched, WatchedDisk {
  readonly machine: SimMachine;
  readonly first: SimState;
  readonly group: number;
  readonly #hardState: Record<HardState>;
  readonly #applied: Record<LogBase>;
  readonly #base: Record<LogBase>;
  /** The last decoded row. */
  #row: { readonly value: Uint8Array; readonly entries: readonly Entry[] } | undefined;

  constructor(machine: SimMachine, group: number, first: SimState) {
    this.machine = machine;
    this.first = first;
    this.group = group;
    this.#hardState = new Record(storeKey(KEY_KIND.hardState, group), decodeHardState);
    this.#applied = new Record(storeKey(KEY_KIND.applied, group), decodeLogBase);
    this.#base = new Record(storeKey(KEY_KIND.logBase, group), decodeLogBase);
  }

  get id(): string {
    return this.machine.id;
  }

  get life(): number {
    return this.machine.life;
  }

  /**
   * undefined for a node whose disk was restored to an old state. Such a node is not checked, because its
   * peers refuse its messages.
   */
  get raft(): Raft | undefined {
    if (this.machine.damage === 'restored') return undefined;
    return this.machine.driver?.member(this.group)?.raft;
  }

  get status(): RaftStatus | undefined {
    return this.raft?.status();
  }

  get disk(): WatchedDisk {
    return this;
  }

  get hardState(): HardState | undefined {
    return this.#hardState.read(this.#rows);
  }

  get appliedIndex(): number {
    return (this.#applied.read(this.#rows) ?? START).index;
  }

  /** The entry is on the disk, or was before the disk was damaged. */
  holds(index: number, checksum: number | undefined): boolean {
    const base = this.#base.read(this.#rows) ?? START;
    if (index < base.index) return true;
    if (index === base.index) return base.checksum === checksum;
    const entry = this.#entry(index);
    return entry !== undefined && entry.checksum === checksum;
  }

  reaches(index: number): boolean {
    const base = this.#base.read(this.#rows) ?? START;
    return index <= base.index || this.#entry(index) !== undefined;
  }

  get #rows(): SortedMap {
    const { damage, beforeDamage, model } = this.machine;
    return damage === undefined ? model.live : (beforeDamage ?? model.live);
  }

  /** Searches the row that begins with the entry, then the previous row. */
  #entry(index: number): Entry | undefined {
    const found = this.#rows.upTo(latin1Of(entryKey(this.group, index)));
    if (found === undefined) return undefined;
    const [name, value] = found;
    if (value !== this.#row?.value) this.#row = { value, entries: entriesIn(name, value) };
    return this.#row.entries.find((entry) => entry.group === this.group && entry.index === index);
  }
}

/** Empty if the row is damaged or holds no entries. */
function entriesIn(name: string, value: Uint8Array): readonly Entry[] {
  if (name.charCodeAt(0) !== KEY_KIND.entry) return [];
  const decoded = decodeStoredValue(keyOf(name), value);
  return (decoded.ok ? decodeLogEntries(decoded.payload) : undefined) ?? [];
}

/** Caches the decoded value while the bytes stay the same. */
class Record<T> {
  readonly #key: Uint8Array;
  readonly #name: string;
  readonly #decode: (payload: Uint8Array) => T | undefined;
  #value: Uint8Array | undefined;
  #decoded: T | undefined;

  constructor(key: Uint8Array, decode: (payload: Uint8Array) => T | undefined) {
    this.#key = key;
    this.#name = latin1Of(key);
    this.#decode = decode;
  }

  read(rows: SortedMap): T | undefined {
    const value = rows.get(this.#name);
    if (value === this.#value) return this.#decoded;
    this.#value = value;
    const stored = value && decodeStoredValue(this.#key, value);
    this.#decoded = stored?.ok === true ? this.#decode(stored.payload) : undefined;
    return this.#decoded;
  }
}
