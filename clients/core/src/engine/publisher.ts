// Publishes the client's view. Changes within VIEW_INTERVAL_MS are combined into one view, and listeners are called
// only if the view has changed.

import type { Scope } from '../base/scope.ts';
import type { ClientView } from '../view/client.ts';
import { INITIAL_VIEW } from './client-view.ts';
import { VIEW_INTERVAL_MS } from './limits.ts';

export class Publisher {
  view: ClientView = INITIAL_VIEW;
  readonly #scope: Scope;
  /** Builds the current view; returns `before` if nothing changed. */
  readonly #build: (before: ClientView) => ClientView;
  readonly #listeners = new Set<() => void>();
  #scheduled = false;

  constructor(scope: Scope, build: (before: ClientView) => ClientView) {
    this.#scope = scope;
    this.#build = build;
  }

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  publishSoon(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    this.#scope.after(VIEW_INTERVAL_MS, () => {
      this.#scheduled = false;
      this.publishNow();
    });
  }

  publishNow(): void {
    if (this.#scope.isClosed) return;
    const view = this.#build(this.view);
    if (view === this.view) return;
    this.view = view;
    for (const listener of this.#listeners) listener();
  }
}
