// Tracks absent messages, which this device cannot show: deleted, expired or hidden messages, and whispers without a
// key. They must not be marked as read, because they may still appear after a ruling, a lifted time limit or the
// arrival of the key.

import { type Run, type Runs, withoutRun, withRun } from './runs.ts';

/**
 * At most this many ranges of absent messages are tracked, because each one splits the read ranges that a user's
 * devices sync. The oldest are dropped, since most absent messages never appear.
 */
const RUNS_MAX = 32;

export class AbsentMessages {
  readonly byLog = new Map<string, Runs>();

  of(logKey: string): Runs {
    return this.byLog.get(logKey) ?? [];
  }

  add(logKey: string, run: Run): void {
    this.byLog.set(logKey, withRun(this.of(logKey), run));
    const all = [...this.byLog];
    if (all.reduce((sum, [, runs]) => sum + runs.length, 0) <= RUNS_MAX) return;
    const [key, [oldest]] = all.reduce((most, it) => (it[1].length > most[1].length ? it : most));
    if (oldest !== undefined) this.remove(key, oldest);
  }

  /** Removes a run. Returns true if any position in the run was absent. */
  remove(logKey: string, run: Run): boolean {
    const before = this.byLog.get(logKey);
    if (before === undefined) return false;
    const runs = withoutRun(before, run);
    if (runs.length === 0) this.byLog.delete(logKey);
    else this.byLog.set(logKey, runs);
    return runs !== before;
  }
}
