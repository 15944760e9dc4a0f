// Tracks which records a user has seen on any of their devices. A read marker says how much of a log was read without a
// gap, and runs (ranges of seqs) say what was read beyond the marker (docs/internals/adr/0047-unread-by-message.md).
// The user's devices sync both.

import type { PoolValues } from '../pool-values.ts';
import { has, intersection, type Run, type Runs, withoutRun, withRun } from './runs.ts';

const READ_HERE_RUNS_MAX = 16;

/**
 * [REC-11] Prefixes for log keys. After a device is restored, a record may move away and another may take its position,
 * and a read marker does not say which of them was read. VACATED lists such positions, for which markers do not count.
 * READ_AGAIN lists the vacated positions whose new record was read.
 */
const [VACATED, READ_AGAIN] = ['!', '*'];

export type Lengths = readonly (readonly [logKey: string, length: number])[];

export type MarkerValues = Pick<PoolValues, 'readLength' | 'markRead' | 'readRuns' | 'setReadRuns'>;

export class ReadMarkers {
  readonly #values: MarkerValues;
  /** For each log key, the positions that were read. Positions below the log's read marker may be missing from this map. */
  readonly #runs = new Map<string, Runs>();
  /** The runs that the shared values contained at the last update. */
  #sharedRuns = new Map<string, Runs>();
  /** The logs with positions that were read on this device and have not been shared yet. */
  readonly #unshared = new Set<string>();
  #hasUnsharedRuns = false;
  /**
   * For each log key, the newest positions that were read on this device. After a restore, other devices may have
   * different records at those positions.
   */
  readonly readHere = new Map<string, Runs>();

  constructor(values: MarkerValues) {
    this.#values = values;
  }

  /** Returns the positions of a log whose records were read. */
  of(logKey: string): Runs {
    const readAgain = this.#runs.get(READ_AGAIN + logKey) ?? [];
    return this.vacated(logKey).reduce(withoutRun, readAgain.reduce(withRun, this.#marked(logKey)));
  }

  /**
   * Returns the positions whose record was read and then moved away. The read markers cover these positions, but the
   * records that are there at present are unread.
   */
  vacated(logKey: string): Runs {
    const readAgain = this.#runs.get(READ_AGAIN + logKey) ?? [];
    return readAgain.reduce(withoutRun, this.#runs.get(VACATED + logKey) ?? []);
  }

  get logsWithVacated(): readonly string[] {
    return [...this.#runs.keys()].flatMap((it) => (it.startsWith(VACATED) ? it.slice(1) : []));
  }

  addVacated(logKey: string, run: Run): void {
    this.#addRun(VACATED + logKey, run);
  }

  /** Records that the present records at these vacated positions were read. */
  addReadAgain(logKey: string, run: Run): void {
    this.#addRun(READ_AGAIN + logKey, run);
  }

  #addRun(key: string, run: Run): void {
    this.#runs.set(key, withRun(this.#runs.get(key) ?? [], run));
    this.#hasUnsharedRuns = true;
  }

  #marked(logKey: string): Runs {
    return withRun(this.#runs.get(logKey) ?? [], [0, this.#values.readLength(logKey)]);
  }

  /** Marks a run as read. Returns true if any position in the run was not read before. */
  add(logKey: string, run: Run): boolean {
    const read = this.of(logKey);
    if (run[1] === 0 || read.some(([from, to]) => from <= run[0] && run[1] <= to)) return false;
    this.#runs.set(logKey, withRun(this.#marked(logKey), run));
    this.readHere.set(
      logKey,
      withRun(this.readHere.get(logKey) ?? [], run).slice(-READ_HERE_RUNS_MAX),
    );
    for (const again of intersection(this.vacated(logKey), [run])) this.addReadAgain(logKey, again);
    this.#unshared.add(logKey);
    return true;
  }

  /** Handles a record that was moved away from this position. Returns true if the record was read on this device. */
  vacate(logKey: string, seq: number): boolean {
    const here = this.readHere.get(logKey) ?? [];
    if (!has(here, seq)) return false;
    this.readHere.set(logKey, withoutRun(here, [seq, seq + 1]));
    this.addVacated(logKey, [seq, seq + 1]);
    return true;
  }

  /**
   * Merges the runs that the user's devices have shared. Returns true if some runs must be shared again, because a
   * restored device has replaced them with its older runs.
   */
  update(): boolean {
    const before = this.#sharedRuns;
    this.#sharedRuns = new Map();
    for (const [logKey, from, to] of this.#values.readRuns()) {
      for (const byLog of [this.#runs, this.#sharedRuns])
        byLog.set(logKey, withRun(byLog.get(logKey) ?? [], [from, to]));
    }
    this.#hasUnsharedRuns ||= [...before].some(([logKey, runs]) => {
      const now = withRun(this.#sharedRuns.get(logKey) ?? [], [0, this.#values.readLength(logKey)]);
      return now.reduce(withoutRun, runs).length > 0;
    });
    return this.#hasUnsharedRuns;
  }

  /**
   * Tells the user's devices what was read here, and returns the lengths up to which the logs have nothing unread.
   * `withoutUnread` returns the length up to which a log has no unread message, so that a marker can skip records that
   * are not messages. `absentIn` returns the messages that cannot be shown yet, which a marker must not skip.
   */
  share(withoutUnread: (logKey: string) => number, absentIn: (logKey: string) => Runs): Lengths {
    if (this.#unshared.size === 0 && !this.#hasUnsharedRuns) return [];
    this.#hasUnsharedRuns = false;
    const marks = [...this.#unshared].map((logKey) => {
      const read = this.of(logKey);
      const [first] = withRun(read, [0, Math.min(withoutUnread(logKey), read.at(-1)?.[1] ?? 0)]);
      return [logKey, first?.[0] === 0 ? first[1] : 0] as const;
    });
    this.#unshared.clear();
    // Shared values take effect before they are stored. If the store is full, the values come back from the other
    // devices.
    const marked = marks.filter(([logKey, length]) => length > this.#values.readLength(logKey));
    const writes = marked.map(([logKey, length]) => {
      const passed = absentIn(logKey).reduce(withoutRun, [[0, length]]);
      const runs = passed.reduce(withRun, this.#marked(logKey));
      this.#runs.set(logKey, runs);
      const [from, to] = runs[0] ?? [0, 0];
      const isFurther = from === 0 && to > this.#values.readLength(logKey);
      return isFurther ? this.#values.markRead(logKey, to) : undefined;
    });
    const beyond = [...this.#runs].flatMap(([logKey, runs]) =>
      withoutRun(runs, [0, this.#values.readLength(logKey)]).map(
        (run) => [logKey, ...run] as const,
      ),
    );
    // The store logs its own failure, and the next change writes the read markers again.
    void Promise.allSettled([...writes, this.#values.setReadRuns(beyond)]);
    return marked;
  }
}
