// Removes former values from LevelDB's files, where the values otherwise stay until a compaction happens to reach them.
// Only the tables around the affected keys are rewritten, so the work does not grow with the store. Each key that
// awaits erasing has a tracking row, which is written in the batch that replaces the key's value, so that erasing
// continues after a crash.

import { SerialQueue } from '@rockpool/async/serial-queue';
import type { LevelStore, Operation } from '@rockpool/storage';

/** The key of a tracking row is this byte, followed by the key that awaits erasing. */
export const WAITING_KIND = 0x22;
/** A round of erasing is delayed this long, because deletions often come together. */
const DELAY_MS = 2_000;
/** Two rounds are at least this far apart, because a draft changes all the time while somebody types. */
const PAUSE_MS = 60_000;
const KEYS_PER_ROUND = 5_000;
/** Keys that are closer together than this, which is the size of one table, share one compaction. */
const GAP_BYTES_MAX = 2 * 1024 * 1024;
const UNUSED_KEY = Uint8Array.of(0xff);

export interface EraserDeps {
  readonly database: LevelStore;
  /** Resolves once these and all earlier operations are durable. */
  write(operations: readonly Operation[]): Promise<void>;
  /** Resolves once the reads that are currently running have ended. */
  readsEnded(): Promise<unknown>;
  onFailed(error: unknown): void;
}

export class StoreEraser {
  readonly #deps: EraserDeps;
  /** The keys that await erasing are Latin-1 strings, which sort like their bytes. */
  readonly #waiting = new Set<string>();
  readonly #rounds = new SerialQueue();
  #timer: NodeJS.Timeout | undefined;
  #pausedUntilMs = 0;
  #isClosed = false;

  constructor(deps: EraserDeps) {
    this.#deps = deps;
  }

  /** Returns the operations to add to the batch that replaces the values of these keys. */
  add(keys: readonly Uint8Array[]): readonly Operation[] {
    for (const key of keys) this.#waiting.add(Buffer.from(key).toString('latin1'));
    this.#schedule();
    return keys.map((key) => ({ key: rowOf(key), payload: new Uint8Array(0) }));
  }

  /** Runs one last round. Any keys that remain are erased after the next start. */
  close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    return this.#run();
  }

  #schedule(): void {
    if (this.#timer !== undefined || this.#waiting.size === 0 || this.#isClosed) return;
    const pauseMs =
      this.#waiting.size < KEYS_PER_ROUND ? this.#pausedUntilMs - performance.now() : 0;
    const run = async () => {
      await this.#run();
      this.#pausedUntilMs = performance.now() + PAUSE_MS;
      this.#timer = undefined;
      this.#schedule();
    };
    this.#timer = setTimeout(run, Math.max(DELAY_MS, pauseMs)).unref();
  }

  #run(): Promise<void> {
    return this.#rounds.run(() => this.#round()).catch(this.#deps.onFailed);
  }

  async #round(): Promise<void> {
    const { database, write } = this.#deps;
    const names = [...this.#waiting].sort().slice(0, KEYS_PER_ROUND);
    if (names.length === 0) return;
    for (const name of names) this.#waiting.delete(name);
    const keys = names.map(keyOf);
    await write([]);
    await this.#flush();
    // The old and the new value may now share a table of the deepest level, which LevelDB compacts only if a table above
    // overlaps it (google/leveldb#454). Deleting unused keys on both sides of each key makes such a table.
    await write(keys.flatMap(neighboursOf).map((key) => ({ key, payload: null })));
    for (const [first, last] of await this.#ranges(keys)) await database.compact(first, last);
    await this.#flush();
    const done = names.filter((name) => !this.#waiting.has(name));
    await write(done.map((name) => ({ key: rowOf(keyOf(name)), payload: null })));
  }

  /**
   * Turns LevelDB's log into a table, and deletes unused files. Running reads are awaited first, because a read would
   * keep old values and files alive.
   */
  async #flush(): Promise<void> {
    await this.#deps.readsEnded();
    await this.#deps.database.compact(UNUSED_KEY, UNUSED_KEY);
  }

  async #ranges(sorted: readonly Uint8Array[]) {
    const ranges: [first: Uint8Array, last: Uint8Array][] = [];
    for (const [from, to] of sorted.map(neighboursOf)) {
      const open = ranges.at(-1);
      const gap = open && (await this.#deps.database.tableBytes({ from: open[1], to }));
      if (open !== undefined && gap !== undefined && gap < GAP_BYTES_MAX) open[1] = to;
      else ranges.push([from, to]);
    }
    return ranges;
  }
}

const keyOf = (name: string): Uint8Array => Buffer.from(name, 'latin1');
const rowOf = (key: Uint8Array): Uint8Array => Uint8Array.of(WAITING_KIND, ...key);

/**
 * Returns the keys just before and just after `key`. No row has those keys, because row names are UTF-8, which has no
 * byte 0xff, and contain no NUL.
 */
function neighboursOf(key: Uint8Array): [before: Uint8Array, after: Uint8Array] {
  return [
    Uint8Array.of(...key.subarray(0, -1), (key.at(-1) ?? 1) - 1, 0xff),
    Uint8Array.of(...key, 0),
  ];
}
