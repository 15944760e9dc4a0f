// Runs asynchronous steps one after another.

/** A step that fails does not stop the later steps. */
export class SerialQueue {
  #last: Promise<void> = Promise.resolve();
  #length = 0;
  readonly #onEnded = () => void this.#length--;

  /** The length counts the running step and the waiting steps. */
  get length(): number {
    return this.#length;
  }

  /** The caller must handle the returned promise, because nothing else reports a failure of the step. */
  run<T>(step: () => T | Promise<T>): Promise<T> {
    this.#length++;
    const done = this.#last.then(step);
    this.#last = done.then(this.#onEnded, this.#onEnded);
    return done;
  }

  /** Queues a step that handles its own failures. If a bug makes it throw, the platform reports the rejection. */
  push(step: () => unknown): void {
    // `run` marks its own promise as handled, so a derived promise must carry the rejection.
    void this.run(step).then();
  }

  /** Resolves once the steps so far have ended. */
  settled(): Promise<void> {
    return this.#last;
  }
}

/** Has one queue for each key, for as long as that key has steps. */
export class KeyedQueues {
  readonly #queues = new Map<string, SerialQueue>();

  get busy(): ReadonlyMap<string, Pick<SerialQueue, 'length' | 'settled'>> {
    return this.#queues;
  }

  /** The caller must handle the returned promise, because nothing else reports a failure of the step. */
  run<T>(key: string, step: () => T | Promise<T>): Promise<T> {
    const queue = this.#queues.get(key) ?? new SerialQueue();
    this.#queues.set(key, queue);
    const done = queue.run(step);
    const forget = () => queue.length === 0 && this.#queues.delete(key);
    done.then(forget, forget);
    return done;
  }
}
