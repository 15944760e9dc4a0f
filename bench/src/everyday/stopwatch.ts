// Measures the CPU time of actions, with the work that follows them. Other programs change that much less than the clock.
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { childrenCpuSecondsOf } from '../harness/process-cpu.ts';

const QUIET = { forMs: 120, cpuMs: 3 };
/** An animation never becomes quiet. */
const SETTLE_MAX_MS = 3_000;

/** Resolves to the CPU milliseconds that were used so far. */
export type Meter = () => number | Promise<number>;

/** Of this process's children that have ended, in steps of 10 ms. */
export const childrenMs = () =>
  1000 * childrenCpuSecondsOf(readFileSync('/proc/self/stat', 'utf8'));

/** Threads count nanoseconds, while their process counts hundredths of a second. */
export function threadsMeter(pid: () => number): () => number {
  const threadMs = new Map<string, number>();
  return () => {
    for (const thread of readdirSync(`/proc/${pid()}/task`)) {
      try {
        const stat = readFileSync(`/proc/${pid()}/task/${thread}/schedstat`, 'utf8');
        threadMs.set(thread, Number.parseInt(stat, 10) / 1e6);
      } catch (error) {
        // The thread has ended since it was listed, and keeps its last figure.
        if (!(error instanceof Error && 'code' in error)) throw error;
      }
    }
    return threadMs.values().reduce((sum, ms) => sum + ms, 0);
  };
}

/** Resolves to the meter's figure once that hardly rises. */
export async function settled(
  meter: Meter,
  forMs = QUIET.forMs,
  maxMs = SETTLE_MAX_MS,
): Promise<number> {
  const endMs = performance.now() + maxMs;
  for (let last = await meter(); ; ) {
    await sleep(forMs);
    const now = await meter();
    if (now - last < (QUIET.cpuMs * forMs) / QUIET.forMs || performance.now() > endMs) return now;
    last = now;
  }
}

export class Stopwatch {
  readonly #kind: string;
  readonly #worker: Meter;
  readonly #caller: Meter;
  readonly #figures = new Map<string, number>();

  /** `worker` may go on after an action has returned, and `caller` counts only until then. */
  constructor(kind: string, worker: Meter, caller: Meter = () => 0) {
    this.#kind = kind;
    this.#worker = worker;
    this.#caller = caller;
  }

  /** Actions of one name add up. */
  async time<T>(name: string, action: () => Promise<T>): Promise<T> {
    const beforeMs = (await this.#worker()) + (await this.#caller());
    const result = await action().catch((cause: unknown) => {
      throw new Error(`${this.#kind} ${name}: ${cause}`, { cause });
    });
    const spentMs = (await this.#caller()) + (await settled(this.#worker)) - beforeMs;
    this.#figures.set(name, spentMs + (this.#figures.get(name) ?? 0));
    return result;
  }

  /** Throws unless each of the `declared` names was timed or has a reason in `untimed`. */
  sample(declared: readonly string[] = [], untimed: Readonly<Record<string, string>> = {}) {
    const missing = declared.filter((it) => !this.#figures.has(it) && !Object.hasOwn(untimed, it));
    if (missing.length > 0)
      throw new Error(`${this.#kind}: neither timed nor given a reason: ${missing.join(', ')}`);
    return Object.fromEntries(
      this.#figures.entries().map(([it, ms]) => [`${this.#kind}.${it}`, ms]),
    );
  }
}
