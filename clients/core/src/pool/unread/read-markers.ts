// What a person has had on the screen of any device. A mark says how much of a log was read without a gap, and runs say what
// was read beyond it (docs/internals/adr/0047-unread-by-message.md). Both are shared values.

import type { PoolValues } from '../pool-values.ts';
import { has, type Run, type Runs, within, withoutRun, withRun } from './runs.ts';

const RUNS_HERE_MAX = 16;

/**
 * [REC-11] After a restore, a position may have had two records, and a mark does not say which was read. So the runs of a log
 * under these prefixes are positions that the marks do not count for, and those of them whose present record was read.
 */
const [VACATED, READ_AGAIN] = ['!', '*'];

export type Lengths = readonly (readonly [logKey: string, length: number])[];

export type MarkerValues = Pick<PoolValues, 'readLength' | 'markRead' | 'readRuns' | 'setReadRuns'>;

export class ReadMarkers {
  readonly #values: MarkerValues;
  /** By log key: positions that were read. Those below the log's read mark may be missing here. */
  readonly #runs = new Map<string, Runs>();
  /** Those of them that the shared values had at the last update. */
  #sharedRuns = new Map<string, Runs>();
  /** The logs of which something was read here, and is not shared yet. */
  readonly #unshared = new Set<string>();
  #hasUnsharedRuns = false;
  /** By log key: the newest positions that were read on this device. After a restore, others may hold other records there. */
  readonly readHere = new Map<string, Runs>();

  constructor(values: MarkerValues) {
    this.#values = values;
  }

  /** The positions whose records were read. */
  of(logKey: string): Runs {
    const readAgain = this.#runs.get(READ_AGAIN + logKey) ?? [];
    return this.vacated(logKey).reduce(withoutRun, readAgain.reduce(withRun, this.#marked(logKey)));
  }

  /** The positions whose record was read and then moved away. The marks cover them, but the record now there is unread. */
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

  /** The records that are now at these vacated positions were read. */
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

  /** Returns whether any of it is new. */
  add(logKey: string, run: Run): boolean {
    const read = this.of(logKey);
    if (run[1] === 0 || read.some(([from, to]) => from <= run[0] && run[1] <= to)) return false;
    this.#runs.set(logKey, withRun(this.#marked(logKey), run));
    this.readHere.set(logKey, withRun(this.readHere.get(logKey) ?? [], run).slice(-RUNS_HERE_MAX));
    for (const again of within(this.vacated(logKey), [run])) this.addReadAgain(logKey, again);
    this.#unshared.add(logKey);
    return true;
  }

  /** The record at this position was moved away. Returns whether it was read on this device. */
  vacate(logKey: string, seq: number): boolean {
    const here = this.readHere.get(logKey) ?? [];
    if (!has(here, seq)) return false;
    this.readHere.set(logKey, withoutRun(here, [seq, seq + 1]));
    this.addVacated(logKey, [seq, seq + 1]);
    return true;
  }

  /**
   * Takes over the runs that the person's devices have shared. Returns true if some must be shared again, because a restored
   * device has replaced them with its older ones.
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
   * Shares what was read here, and returns up to where the logs have nothing left to read. `withoutUnread` returns the length up
   * to which a log has no unread message. With it, a mark can skip the records that are not messages, which nobody reads.
   * `absentIn` returns those that it must not skip, because they may still become messages.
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
    // Values count at once. If the store is full, they come back from the other devices.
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
    // The store logs its failure, and the next change writes the marks again.
    void Promise.allSettled([...writes, this.#values.setReadRuns(beyond)]);
    return marked;
  }
}
