// Listeners of one kind of event. A listener that throws crashes the process, but only after the emitting
// code and the other listeners have finished.

export class Listeners<Args extends readonly unknown[]> {
  #listeners: readonly ((...args: Args) => void)[] = [];

  add(listener: (...args: Args) => void): void {
    this.#listeners = [...this.#listeners, listener];
  }

  remove(listener: (...args: Args) => void): void {
    this.#listeners = this.#listeners.filter((other) => other !== listener);
  }

  emit(...args: Args): void {
    for (const listener of this.#listeners) {
      try {
        listener(...args);
      } catch (error) {
        queueMicrotask(() => {
          throw error;
        });
      }
    }
  }
}
