// Combines changes within VIEW_INTERVAL_MS into one view, and calls listeners only if it differs.

import type { Clock } from '../base/ports.ts';
import type { ClientView } from '../view/client.ts';
import { INITIAL_VIEW } from './client-view.ts';
import { VIEW_INTERVAL_MS } from './limits.ts';

export class Publisher {
  view: ClientView = INITIAL_VIEW;
  readonly #clock: Clock;
  /** Builds the current view; returns `before` if nothing changed. */
  readonly #build: (before: ClientView) => ClientView;
  readonly #listeners = new Set<() => void>();
  #scheduled = false;
  #stopped = false;

  constructor(clock: Clock, build: (before: ClientView) => ClientView) {
    this.#clock = clock;
    this.#build = build;
  }

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  publishSoon(): void {
    if (this.#scheduled || this.#stopped) return;
    this.#scheduled = true;
    this.#clock.after(VIEW_INTERVAL_MS, () => {
      this.#scheduled = false;
      this.publishNow();
    });
  }

  publishNow(): void {
    if (this.#stopped) return;
    const view = this.#build(this.view);
    if (view === this.view) return;
    this.view = view;
    for (const listener of this.#listeners) listener();
  }

  stop(): void {
    this.#stopped = true;
  }
}
