// Stores the drafts and small settings of windows in the agent. Browser storage is not used, because a window has a
// different origin after each start of the agent, and because the next program on the same port could read that
// storage.

import type { Clock, StorePort } from '@rockpool/client-core';

const PREFIX = 'agent/window/';
/** Browsers allow the same amount in localStorage. */
const CHARACTERS_MAX = 5_000_000;
/** Writes are delayed, because a draft changes with each keystroke and each write waits for the disk. */
const WRITE_DELAY_MS = 1_000;

/** The watcher gets no `value` if the key was removed. */
export type ValueWatcher = (key: string, value?: string) => void;

export class PageValues {
  /** Each window has one watcher. */
  readonly watchers = new Map<object, ValueWatcher>();
  readonly #store: StorePort;
  readonly #clock: Clock;
  readonly #values = new Map<string, string>();
  readonly #unwritten = new Set<string>();
  #cancelTimer: (() => void) | undefined;

  private constructor(store: StorePort, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
  }

  static async load(store: StorePort, clock: Clock): Promise<PageValues> {
    const values = new PageValues(store, clock);
    for (const [key, bytes] of await store.list(PREFIX)) {
      values.#values.set(key.slice(PREFIX.length), new TextDecoder().decode(bytes));
    }
    return values;
  }

  all(): Record<string, string> {
    return Object.fromEntries(this.#values);
  }

  /**
   * Removes the key if `value` is not a string. Notifies all windows except `by`. Throws if the values would exceed the
   * size limit.
   */
  set(key: unknown, value: unknown, by: object): void {
    if (typeof key !== 'string') throw new TypeError('the key of a value must be a text');
    if (typeof value === 'string') {
      let characters = key.length + value.length;
      for (const [other, text] of this.#values) {
        if (other !== key) characters += other.length + text.length;
      }
      if (characters > CHARACTERS_MAX) throw new RangeError('the values of windows are too large');
      this.#values.set(key, value);
    } else if (!this.#values.delete(key)) return;
    for (const [window, tell] of this.watchers) if (window !== by) tell(key, this.#values.get(key));
    this.#unwritten.add(key);
    this.#cancelTimer ??= this.#clock.after(WRITE_DELAY_MS, () => void this.write());
  }

  /** Never rejects, because the agent itself reports a failing store. */
  async write(): Promise<void> {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    const rows = Array.from(this.#unwritten, (key) => {
      const value = this.#values.get(key);
      return [PREFIX + key, value === undefined ? value : new TextEncoder().encode(value)] as const;
    });
    this.#unwritten.clear();
    if (rows.length === 0) return;
    // The former values may be drafts, so they are erased from the disk.
    const erased = rows.map(([key]) => key);
    // The store reports a failed write itself, and stops the agent.
    await this.#store.write(rows, erased).catch(() => {});
  }
}
