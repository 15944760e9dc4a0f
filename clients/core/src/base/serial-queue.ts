// Runs asynchronous steps one after another.

/** A step that fails does not stop the later steps. */
export class SerialQueue {
  #last: Promise<unknown> = Promise.resolve();

  run<T>(step: () => T | Promise<T>): Promise<T> {
    const done = this.#last.then(step);
    // The failure is ignored here because the caller gets it through `done`.
    this.#last = done.catch(() => {});
    return done;
  }

  /** Resolves once the steps so far have ended. */
  settled(): Promise<unknown> {
    return this.#last;
  }
}
