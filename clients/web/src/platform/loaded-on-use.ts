// Loads code lazily, when it is first needed.

import { log } from './log.ts';

/** A failure is not remembered, so the next `load` tries again. */
export class LoadedOnUse<Value> {
  readonly #import: () => Promise<Value>;
  readonly #listeners = new Set<() => void>();
  #loaded: Value | undefined;

  constructor(importValue: () => Promise<Value>) {
    this.#import = importValue;
  }

  get loaded(): Value | undefined {
    return this.#loaded;
  }

  readonly subscribe = (onLoaded: () => void): (() => void) => {
    this.#listeners.add(onLoaded);
    return () => this.#listeners.delete(onLoaded);
  };

  async load(): Promise<Value> {
    try {
      this.#loaded ??= await this.#import();
      for (const listener of this.#listeners) listener();
      return this.#loaded;
    } catch (cause) {
      log.warn('A part of the page was not loaded.', cause);
      throw cause;
    }
  }
}

const wantedSoon = new Set<LoadedOnUse<unknown>>();

/**
 * Registers code for loading in the background. Use it for code that must still work when the servers are unreachable
 * and the browser has no service worker.
 */
export function loadedSoon<Value>(importValue: () => Promise<Value>): LoadedOnUse<Value> {
  const code = new LoadedOnUse(importValue);
  wantedSoon.add(code);
  return code;
}

/** Loads all code that was registered with `loadedSoon`, including code that is registered during this loading. */
export async function loadInBackground(): Promise<void> {
  // `load` has logged any failure, and the code is loaded again when it is used.
  for (const code of wantedSoon) await code.load().catch(() => {});
}
