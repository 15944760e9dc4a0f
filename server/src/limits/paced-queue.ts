// Splits work for many sockets into short time slices, one per event-loop turn, so that the frames of other clients are
// handled in between. Without slices, a heartbeat to 20,000 sockets would block the node for half a second.

/**
 * These values bound the length of a time slice. On a busy node the slice grows with the time that the rest of the
 * event-loop turn took, so that the queued work still finishes.
 */
export const TIME_SLICE_MS = { min: 0.25, max: 4, shareOfRest: 0.25 } as const;

/**
 * Each call of `next` runs one step of a job. A step that resolves a promise yields 'resolved', so that the time of the
 * promise's continuations is charged to the step.
 */
type Steps = Iterator<'resolved' | undefined, void>;

/** The queue has no length limit of its own, because callers add only one job per connection, pending request or pool. */
export class PacedQueue {
  readonly #monotonicMs: () => number;
  readonly #jobs: Steps[] = [];
  /** This much of the current time slice is left. All jobs added within the same event-loop turn share it. */
  #leftMs = 0;
  #isSliceOpen = false;
  #isWorking = false;
  #workedAtMs = 0;

  constructor(monotonicMs = () => performance.now()) {
    this.#monotonicMs = monotonicMs;
  }

  /**
   * Queues a job behind the earlier jobs. If the current time slice is not used up, the job may begin before this call
   * returns. The job's steps must not throw.
   */
  add(job: Steps): void {
    this.#jobs.push(job);
    if (!this.#isSliceOpen) this.#beginSlice(0);
    else if (!this.#isWorking && this.#leftMs > 0) this.#work(this.#monotonicMs());
  }

  /**
   * Resolves when the caller reaches the head of the queue. The caller's work is charged to the time slice until the
   * caller waits for I/O.
   */
  wait(): Promise<void> {
    return new Promise((resolve) => this.add(oneStep(resolve)));
  }

  #beginSlice(restMs: number): void {
    this.#isSliceOpen = true;
    this.#leftMs = Math.min(
      TIME_SLICE_MS.max,
      Math.max(TIME_SLICE_MS.min, restMs * TIME_SLICE_MS.shareOfRest),
    );
    setImmediate(() => {
      this.#isSliceOpen = false;
      if (this.#jobs.length > 0) this.#beginSlice(this.#monotonicMs() - this.#workedAtMs);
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

  /** Subtracts the time since the previous step from the time slice, and returns the current time. */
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

/**
 * Calls `run` after all promise continuations: Node runs a tick that was queued from a microtask only once the
 * microtask queue is empty.
 */
function afterPromises(run: () => void): void {
  queueMicrotask(() => process.nextTick(run));
}
