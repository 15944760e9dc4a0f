// Provides an observable value and a hook that subscribes to it.

import { useSyncExternalStore } from 'react';

/** Holds a value outside React, such as the state of a running task, and notifies listeners of changes. */
export class Observable<T> {
  #value: T;
  readonly #listeners = new Set<() => void>();

  constructor(value: T) {
    this.#value = value;
  }

  readonly get = (): T => this.#value;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  set(value: T): void {
    this.#value = value;
    for (const listener of this.#listeners) listener();
  }

  change(part: Partial<T>): void {
    this.set({ ...this.#value, ...part });
  }
}

const NOTHING = new Observable(undefined);

export function useObservable<T>(observable: Observable<T>): T;
export function useObservable<T>(observable: Observable<T> | undefined): T | undefined;
export function useObservable<T>(observable: Observable<T> | undefined): T | undefined {
  const { subscribe, get } = observable ?? NOTHING;
  return useSyncExternalStore<T | undefined>(subscribe, get, get);
}
