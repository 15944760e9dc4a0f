// Does work for many sockets in short parts, one in each turn of the event loop, so that the frames of other clients are handled in
// between. In one piece, a heartbeat for 20,000 sockets would stop the node for half a second.

/** The length of a part. On a busy node it grows with the rest of the turn, so that the work still ends. */
export const PART_MS = { min: 0.25, max: 4, shareOfRest: 0.25 } as const;

/** Each call of `next` does a step. One that resolves a promise yields 'resolved', so that what follows from it counts as its work. */
type Steps = Iterator<'resolved' | undefined, void>;

/** Callers limit its length: they add one job for each connection, pending request or pool. */
export class PacedQueue {
  readonly #monotonicMs: () => number;
  readonly #jobs: Steps[] = [];
  /** What is left of this turn's part. Jobs that are added one by one within a turn share it. */
  #leftMs = 0;
  #hasPart = false;
  #isWorking = false;
  #workedAtMs = 0;

  constructor(monotonicMs = () => performance.now()) {
    this.#monotonicMs = monotonicMs;
  }

  /** Jobs run one after the other. If this turn has time left, this one begins before the call returns. Steps must not throw. */
  add(job: Steps): void {
    this.#jobs.push(job);
    if (!this.#hasPart) this.#beginPart(0);
    else if (!this.#isWorking && this.#leftMs > 0) this.#work(this.#monotonicMs());
  }

  /** Resolves when it is the caller's turn. Its work counts until it waits for input or output. */
  wait(): Promise<void> {
    return new Promise((resolve) => this.add(oneStep(resolve)));
  }

  #beginPart(restMs: number): void {
    this.#hasPart = true;
    this.#leftMs = Math.min(PART_MS.max, Math.max(PART_MS.min, restMs * PART_MS.shareOfRest));
    setImmediate(() => {
      this.#hasPart = false;
      if (this.#jobs.length > 0) this.#beginPart(this.#monotonicMs() - this.#workedAtMs);
    });
    this.#work(this.#monotonicMs());
  }

  #work(nowMs: number): void {
    this.#isWorking = true;
    this.#workedAtMs = nowMs;
    for (let job = this.#jobs[0]; job !== undefined && this.#leftMs > 0; job = this.#jobs[0]) {
      const step = job.next();
      if (step.done) this.#jobs.shift();
      else if (step.value === 'resolved') {
        afterPromises(() => this.#work(this.#countStep()));
        return;
      }
      this.#countStep();
    }
    this.#isWorking = false;
  }

  /** Takes the time since the step before from the part, and returns the clock's time. */
  #countStep(): number {
    const nowMs = this.#monotonicMs();
    this.#leftMs -= nowMs - this.#workedAtMs;
    this.#workedAtMs = nowMs;
    return nowMs;
  }
}

function* oneStep(resolve: () => void): Steps {
  resolve();
  yield 'resolved';
}

/** Node runs a tick that a microtask has queued when no microtask is left. */
function afterPromises(run: () => void): void {
  queueMicrotask(() => process.nextTick(run));
}
