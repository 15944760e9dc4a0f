/** Runs steps one after another. A step that fails does not stop the later ones. */
export class SerialQueue {
  #last: Promise<unknown> = Promise.resolve();

  run<T>(step: () => T | Promise<T>): Promise<T> {
    const done = this.#last.then(step);
    // The caller gets the failure.
    this.#last = done.catch(() => {});
    return done;
  }

  /** Resolves once the steps so far have ended. */
  settled(): Promise<unknown> {
    return this.#last;
  }
}
