// [BKP-20] Checks the store in the background, also on a standby: probes the disk, reads each object once a week, and
// starts the repair of damage.

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { replaceFile } from '../../replace-file.ts';
import type { StoreOptions } from '../store.ts';
import type { CheckedObjects, Damage } from './checked-objects.ts';
import type { Mirror } from './mirror.ts';
import { parseName, ROOT, withoutNames } from './names.ts';
import type { DirectoryObjects } from './objects.ts';

const FILE = 'scrub.json';
const ROUND_EVERY_MS = 7 * 24 * 3600_000;
/** At 4 MB a second, reading the default quota takes under two hours. */
const BYTES_PER_MS = 4_000;
/** For pacing, each object counts as at least this size, because even a small read costs a disk seek. */
const SEEK_BYTES = 64_000;
const TICK_MS = 2_000;
const PROBE_EVERY_MS = 60_000;
const MEND_EVERY_MS = 3600_000;
/**
 * A repair waits this long for further damaged objects to be found. They often come in groups, and each repair may
 * start a comparison with the other mailboxes, which lists all objects.
 */
const REPAIR_DELAY_MS = 200;

interface Saved {
  /** This field names the last pool that the current round has finished. */
  after: string;
  nextRoundMs: number;
  readonly damage: Map<string, Damage>;
}

interface Deps extends Pick<StoreOptions, 'log' | 'nowMs'> {
  readonly dataDir: string;
  readonly checked: CheckedObjects;
  /**
   * The directory is undefined for a bucket. A bucket is only listed, because its provider checks the data and charges
   * for reads.
   */
  readonly directory: DirectoryObjects | undefined;
  readonly mirror?: Mirror | undefined;
  /** Returns the ids of the pools in the index. */
  pools(): readonly string[];
  findLosses(pool: string): Promise<void>;
  mend(): Promise<void>;
  compareAgain?(): void;
}

export function readScrubFile(dataDir: string, log: StoreOptions['log']): Saved {
  const path = join(dataDir, FILE);
  try {
    const {
      after = '',
      nextRoundMs = 0,
      damage = [],
    } = existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};
    const known = (damage as [string, Damage][]).filter(([name]) => parseName(name));
    return { after: String(after), nextRoundMs: Number(nextRoundMs) || 0, damage: new Map(known) };
  } catch (err) {
    log.warn({ err }, `${FILE} cannot be read, so all objects are checked anew`);
    return { after: '', nextRoundMs: 0, damage: new Map() };
  }
}

export class Scrub {
  freeBytes = Infinity;
  readonly #saved: Saved;
  readonly #deps: Deps;
  readonly #closed = new AbortController();
  readonly #timer: NodeJS.Timeout;
  /** At most one run of each kind of work is active at a time. */
  readonly #running = new Map<string, Promise<void>>();
  readonly #failing = new Set<string>();
  #written: string;
  #probeAtMs = 0;
  #mendAtMs = 0;
  #roundAtMs = 0;

  constructor(saved: Saved, deps: Deps) {
    this.#saved = saved;
    this.#deps = deps;
    this.#written = this.#text();
    this.#timer = setInterval(() => void this.tick(), TICK_MS).unref();
  }

  /** Runs the work that is due. Never rejects. */
  async tick(): Promise<void> {
    const { nowMs, checked } = this.#deps;
    const isDue = nowMs() >= this.#saved.nextRoundMs && performance.now() >= this.#roundAtMs;
    // The first repair covers even objects that were lost long ago, because an operator may have restored them before
    // this start.
    const lost = this.#mendAtMs === 0 ? checked.unlisted(ROOT) : checked.reported();
    const mayMend = performance.now() >= this.#mendAtMs && lost.length > 0;
    await Promise.all([
      this.#run('save', async () => this.#save()),
      this.#run('probe', () => this.#probe()),
      mayMend && this.#run('mend', () => this.#mend()),
      isDue && this.#run('round', () => this.#checkAllPools()),
    ]);
  }

  mendSoon(): void {
    this.#mendAtMs = 0;
    void this.#run('mend', () => this.#mend());
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    this.#closed.abort();
    await Promise.all(this.#running.values());
    await this.#attempt('save', async () => this.#save());
  }

  async #probe(): Promise<void> {
    const { directory, checked } = this.#deps;
    if (directory === undefined) return;
    try {
      if (!checked.cannotWrite && performance.now() < this.#probeAtMs) return;
      this.#probeAtMs = performance.now() + PROBE_EVERY_MS;
      await checked.watchWrite(directory.probe());
    } finally {
      this.freeBytes = await directory.freeBytes();
    }
  }

  async #mend(): Promise<void> {
    const { checked, mend, compareAgain, log } = this.#deps;
    do {
      await sleep(REPAIR_DELAY_MS, undefined, { signal: this.#closed.signal });
      this.#mendAtMs = performance.now() + MEND_EVERY_MS;
      const found = checked.reported().length;
      if (found > 0) log.warn({ objects: found }, 'objects of backups are missing or damaged');
      try {
        await mend();
      } catch (error) {
        this.#mendAtMs = performance.now() + PROBE_EVERY_MS;
        throw error;
      } finally {
        if (checked.reported().length > 0) compareAgain?.();
      }
    } while (this.#mendAtMs === 0);
  }

  async #checkAllPools(): Promise<void> {
    const { directory, checked, pools, findLosses, compareAgain, nowMs, log } = this.#deps;
    this.#roundAtMs = performance.now() + PROBE_EVERY_MS;
    const all = new Set([...pools(), ...((await directory?.folders(ROOT)) ?? [])]);
    // Only the active mailbox checks a bucket.
    if (directory === undefined && all.size === 0) return;
    for (const pool of [...all].filter((it) => it > this.#saved.after).sort()) {
      this.#closed.signal.throwIfAborted();
      // One pool that cannot be listed must not keep the others from being checked.
      await this.#attempt('pool', async () => {
        await findLosses(pool);
        if (directory) await this.#readPool(directory, pool);
      });
      this.#closed.signal.throwIfAborted();
      this.#saved.after = pool;
    }
    Object.assign(this.#saved, { after: '', nextRoundMs: nowMs() + ROUND_EVERY_MS });
    log.info({ damaged: checked.reported().length }, 'all objects of backups are checked');
    if (checked.unlisted(ROOT).length > 0) this.mendSoon();
    // A standby has no index, so only a comparison with the active mailbox shows which objects it has lost.
    if (all.size > 0) compareAgain?.();
  }

  async #readPool(directory: DirectoryObjects, pool: string): Promise<void> {
    const { checked, mirror } = this.#deps;
    for await (const name of directory.list(`${ROOT}${pool}/`)) {
      const data = parseName(name) && (await checked.get(name));
      if (data) await mirror?.check(name);
      const pauseMs = Math.max(SEEK_BYTES, data?.length ?? 0) / BYTES_PER_MS;
      await sleep(pauseMs, undefined, { signal: this.#closed.signal });
    }
  }

  #text(): string {
    return JSON.stringify({ ...this.#saved, damage: [...this.#saved.damage] });
  }

  #save(): void {
    const text = this.#text();
    if (text !== this.#written) replaceFile(join(this.#deps.dataDir, FILE), text);
    this.#written = text;
  }

  #run(kind: string, work: () => Promise<void>): Promise<void> {
    if (this.#closed.signal.aborted) return Promise.resolve();
    const running =
      this.#running.get(kind) ??
      this.#attempt(kind, work).finally(() => this.#running.delete(kind));
    this.#running.set(kind, running);
    return running;
  }

  /** Runs `work`, and logs only the first of consecutive failures. */
  async #attempt(kind: string, work: () => Promise<void>): Promise<void> {
    try {
      await work();
      this.#failing.delete(kind);
    } catch (error) {
      if (!this.#failing.has(kind) && !this.#closed.signal.aborted)
        this.#deps.log.warn({ cause: withoutNames(error), kind }, 'the check of backups fails');
      this.#failing.add(kind);
    }
  }
}
