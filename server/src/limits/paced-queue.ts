// Does work for many sockets in short parts, one in each turn of the event loop, so that the frames of other clients are handled in
// between. In one piece, a heartbeat for 20,000 sockets would stop the node for half a second.

/** The length of a part. On a busy node it grows with the rest of the turn, so that the work still ends. */
export const PART_MS = { min: 0.25, max: 4, shareOfRest: 0.25 } as const;

/** Each call of `next` does a step. It may yield the milliseconds of work that it has caused for later. */
type Steps = Iterator<number | undefined, void>;

/** Callers limit its length: they add one job for each connection, pending request or pool. */
export class PacedQueue {
  readonly #monotonicMs: () => number;
  readonly #jobs: Steps[] = [];
  #isRunning = false;

  constructor(monotonicMs = () => performance.now()) {
    this.#monotonicMs = monotonicMs;
  }

  /** Jobs run one after the other. If the queue is idle, this one begins before the call returns. Steps must not throw. */
  add(job: Steps): void {
    this.#jobs.push(job);
    if (!this.#isRunning) this.#runPart(0);
  }

  /** Resolves when the caller may do work of about this length. */
  wait(workMs: number): Promise<void> {
    return new Promise((resolve) => this.add(oneStep(resolve, workMs)));
  }

  #runPart(restMs: number): void {
    this.#isRunning = true;
    const partMs = Math.min(PART_MS.max, Math.max(PART_MS.min, restMs * PART_MS.shareOfRest));
    let endMs = this.#monotonicMs() + partMs;
    for (let job = this.#jobs[0]; job !== undefined; job = this.#jobs[0]) {
      const step = job.next();
      if (step.done) this.#jobs.shift();
      else endMs -= step.value ?? 0;
      const nowMs = this.#monotonicMs();
      if (nowMs < endMs) continue;
      setImmediate(() => this.#runPart(this.#monotonicMs() - nowMs));
      return;
    }
    this.#isRunning = false;
  }
}

function* oneStep(begin: () => void, workMs: number): Steps {
  begin();
  yield workMs;
}
