// The log of one group in memory: every entry from firstIndex on; earlier ones are compacted.
// Callers address entries by index; only this file knows the array offsets.

import { assert } from './assert.ts';
import { membersOf } from './configuration.ts';
import {
  baseAt,
  type ChainChecksum,
  type Configuration,
  type Entry,
  type LogBase,
  type LogPosition,
} from './entry.ts';
import { isConfigurationKept } from './rules.ts';
import type { RestoredLog } from './types.ts';

/** Counted against byte limits for each entry, in addition to its command. */
const ENTRY_OVERHEAD_BYTES = 64;
/** Counted for each member that a configuration names. */
const MEMBER_BYTES = 16;

export function entryBytes({ command, configuration }: Entry): number {
  const members = configuration === undefined ? 0 : membersOf(configuration).length;
  return command.byteLength + members * MEMBER_BYTES + ENTRY_OVERHEAD_BYTES;
}

export interface IndexedConfiguration {
  readonly index: number;
  readonly configuration: Configuration;
}

export class Log {
  #base: LogBase;
  #entries: Entry[];
  #bytes = 0;
  /**
   * The configuration of the base and those of later entries; truncated and compacted with the
   * entries.
   */
  #configurations: IndexedConfiguration[];

  /**
   * Throws if a restored log has a gap, a falling term or a broken checksum chain: the disk is
   * damaged.
   */
  constructor(group: number, restored: RestoredLog, chainChecksum: ChainChecksum) {
    this.#base = restored.base;
    this.#configurations = [restored.base];
    this.#entries = [];
    for (const entry of restored.entries) {
      assert(entry.group === group, 'a restored entry must belong to the group of the log');
      const expected = chainChecksum(this.checksumAt(this.lastIndex), entry);
      assert(
        entry.checksum === expected,
        `the checksum of restored entry ${entry.index} must continue the chain`,
      );
      this.append(entry);
    }
  }

  get firstIndex(): number {
    return this.#base.index + 1;
  }

  get lastIndex(): number {
    return this.#base.index + this.#entries.length;
  }

  get length(): number {
    return this.#entries.length;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get base(): LogBase {
    return this.#base;
  }

  get last(): LogPosition {
    return { index: this.lastIndex, term: this.#lastTerm };
  }

  get #lastTerm(): number {
    return this.#entries.at(-1)?.term ?? this.#base.term;
  }

  get lastEntryTimeMs(): number {
    return this.#entries.at(-1)?.entryTimeMs ?? this.#base.entryTimeMs;
  }

  /** undefined for entries that were compacted or do not exist; 0 before the first entry. */
  termAt(index: number): number | undefined {
    return index === this.#base.index ? this.#base.term : this.#at(index)?.term;
  }

  checksumAt(index: number): number {
    const checksum = index === this.#base.index ? this.#base.checksum : this.#at(index)?.checksum;
    assert(checksum !== undefined, `entry ${index} must be in the log`);
    return checksum;
  }

  timeAt(index: number): number {
    return index === this.#base.index
      ? this.#base.entryTimeMs
      : (this.#at(index)?.entryTimeMs ?? 0);
  }

  /** The newest configuration, committed or not. */
  get configuration(): IndexedConfiguration {
    return this.#configurations.at(-1) ?? this.#base;
  }

  /** The configuration as of the entry at this index, or that of the base if the base is newer. */
  configurationAt(index: number): Configuration {
    for (let at = this.#configurations.length - 1; at >= 0; at -= 1) {
      const placed = this.#configurations[at];
      if (placed && placed.index <= index) return placed.configuration;
    }
    return this.#base.configuration;
  }

  append(entry: Entry): void {
    assert(
      entry.index === this.lastIndex + 1,
      `appended entry ${entry.index} must follow the last entry`,
    );
    assert(entry.term >= this.#lastTerm, 'terms in a log must not decrease');
    assert(entry.entryTimeMs >= this.lastEntryTimeMs, 'times in a log must not decrease');
    // A view would keep all 64 KiB of a socket's read until the log is compacted, and no limit counts those.
    const { command } = entry;
    const isView = command.byteLength < command.buffer.byteLength;
    this.#entries.push(isView ? { ...entry, command: new Uint8Array(command) } : entry);
    this.#bytes += entryBytes(entry);
    const { index, configuration } = entry;
    if (configuration !== undefined) this.#configurations.push({ index, configuration });
  }

  truncateFrom(index: number): void {
    assert(
      index >= this.firstIndex && index <= this.lastIndex,
      'truncated entries must be in the log',
    );
    for (const entry of this.#entries.splice(index - this.firstIndex)) {
      this.#bytes -= entryBytes(entry);
    }
    this.#configurations = this.#configurations.filter((placed) =>
      isConfigurationKept(placed.index, this.lastIndex),
    );
  }

  /** The last entry to drop, at most `limit`, so that the rest fits both limits. */
  compactionIndex(entriesKept: number, bytesKept: number, limit: number): number {
    let index = this.#base.index;
    let bytes = this.#bytes;
    while (index < limit) {
      const next = this.#at(index + 1);
      const isWithin = this.lastIndex - index <= entriesKept && bytes <= bytesKept;
      if (next === undefined || isWithin) break;
      bytes -= entryBytes(next);
      index += 1;
    }
    return index;
  }

  /** Drops every entry up to and including this one. */
  compactTo(index: number): void {
    const last = this.#at(index);
    assert(last !== undefined, 'compacted entries must be in the log');
    const base = baseAt(last, this.configurationAt(index));
    for (const entry of this.#entries.splice(0, index - this.#base.index)) {
      this.#bytes -= entryBytes(entry);
    }
    this.#base = base;
    const kept = this.#configurations.filter((placed) => placed.index > index);
    this.#configurations = [this.#base, ...kept];
  }

  /** Drops all entries; the log continues from the snapshot. */
  restart(base: LogBase): void {
    this.#base = base;
    this.#configurations = [base];
    this.#entries = [];
    this.#bytes = 0;
  }

  /** Both bounds are inclusive. */
  slice(from: number, to: number): readonly Entry[] {
    assert(
      from >= this.firstIndex && from <= to + 1 && to <= this.lastIndex,
      `entries ${from} to ${to} must be in the log`,
    );
    return this.#entries.slice(from - this.firstIndex, to - this.firstIndex + 1);
  }

  /** Like slice, but stops at the byte limit; always returns at least one entry. */
  page(from: number, to: number, bytesMax: number): readonly Entry[] {
    let bytes = 0;
    let end = from - 1;
    while (end < to) {
      const next = this.#at(end + 1);
      assert(next !== undefined, `entry ${end + 1} must be in the log`);
      bytes += entryBytes(next);
      if (bytes > bytesMax && end >= from) break;
      end += 1;
    }
    return this.slice(from, end);
  }

  /**
   * The last position, at or below index, whose term is at most the given one. Nothing above it can
   * agree with a log that has that term at that index. Skips a whole term at a time on both sides.
   */
  lastPossibleAgreement(index: number, term: number): LogPosition {
    let at = Math.min(index, this.lastIndex);
    while (at > this.#base.index) {
      const own = this.termAt(at);
      if (own !== undefined && own <= term) return { index: at, term: own };
      at -= 1;
    }
    return { index: this.#base.index, term: this.#base.term };
  }

  #at(index: number): Entry | undefined {
    return this.#entries[index - this.firstIndex];
  }
}
