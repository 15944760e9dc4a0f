// The virtual clock of all tests and simulations. Its events are in a binary heap, ordered by time and then by order of
// scheduling. Its users differ only in what they wait for between two events.

interface Scheduled {
  readonly atMs: number;
  readonly order: number;
  /** A cancelled event has no function, and stays in the heap until it reaches the top. */
  run: (() => void) | undefined;
}

function isBefore(x: Scheduled, y: Scheduled): boolean {
  return x.atMs < y.atMs || (x.atMs === y.atMs && x.order < y.order);
}

export class EventQueue {
  readonly #heap: Scheduled[] = [];
  #scheduled = 0;
  #nowMs: number;

  constructor(startMs = 0) {
    this.#nowMs = startMs;
  }

  get nowMs(): number {
    return this.#nowMs;
  }

  /** Cancelled events do not count. */
  get size(): number {
    return this.#heap.filter(({ run }) => run !== undefined).length;
  }

  /** This is infinite if no event is left. */
  get nextAtMs(): number {
    return this.#peek()?.atMs ?? Number.POSITIVE_INFINITY;
  }

  /** Returns the function that cancels the event. */
  after(delayMs: number, run: () => void): () => void {
    return this.at(this.#nowMs + delayMs, run);
  }

  /**
   * Schedules at an absolute time. Adding the same delay twice may give different times because of rounding,
   * which would change the order.
   */
  at(atMs: number, run: () => void): () => void {
    const event: Scheduled = { atMs, order: this.#scheduled++, run };
    this.#rise(event);
    return () => {
      event.run = undefined;
    };
  }

  /** Advances the time without running events, so that those in between run late. */
  jump(ms: number): void {
    this.#nowMs += ms;
  }

  /** Runs the next event. Returns false if there is none up to `untilMs`; the time then advances to `untilMs`. */
  runNext(untilMs: number): boolean {
    const next = this.#peek();
    if (next === undefined || next.atMs > untilMs) {
      this.#nowMs = untilMs;
      return false;
    }
    this.#pop();
    this.#nowMs = Math.max(this.#nowMs, next.atMs);
    next.run?.();
    return true;
  }

  /** Runs the events that are due up to `atMs`. Those that they schedule for `atMs` wait for the next call. */
  runDue(atMs = this.#nowMs): void {
    let isOver = false;
    this.at(atMs, () => {
      isOver = true;
    });
    while (!isOver) this.runNext(atMs);
  }

  #peek(): Scheduled | undefined {
    while (this.#heap.length > 0 && this.#heap[0]?.run === undefined) this.#pop();
    return this.#heap[0];
  }

  #pop(): void {
    const last = this.#heap.pop();
    if (last !== undefined && this.#heap.length > 0) this.#sink(last);
  }

  /** Moves an event up from a new position at the end. */
  #rise(event: Scheduled): void {
    const heap = this.#heap;
    let at = heap.length;
    while (at > 0) {
      const above = (at - 1) >> 1;
      const parent = heap[above];
      if (parent === undefined || !isBefore(event, parent)) break;
      heap[at] = parent;
      at = above;
    }
    heap[at] = event;
  }

  /** Moves an event down from the empty position at the top. */
  #sink(event: Scheduled): void {
    const heap = this.#heap;
    let at = 0;
    for (;;) {
      const left = 2 * at + 1;
      let child = heap[left];
      if (child === undefined) break;
      const right = heap[left + 1];
      const isRight = right !== undefined && isBefore(right, child);
      if (isRight) child = right;
      if (!isBefore(child, event)) break;
      heap[at] = child;
      at = isRight ? left + 1 : left;
    }
    heap[at] = event;
  }
}
