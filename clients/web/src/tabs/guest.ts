// Uses the engine of another tab.

import { Link } from './link.ts';
import { applyPatch, type Patch } from './patch.ts';
import type { Backend, Shown } from './protocol.ts';

export interface GuestOptions {
  /** That of the host's announcement. */
  readonly term: string;
  readonly locks: Pick<LockManager, 'request'>;
  /** Tells the host the name of the link. */
  join(link: string): void;
  onChange(): void;
}

/** The request to join, or the first view, may be lost too. */
const CHECKS_WITHOUT_VIEW_MAX = 8;

export class Guest implements Backend {
  readonly term: string;
  readonly #link: Link;
  readonly #closed = Promise.withResolvers<void>();
  #shown: Shown | undefined;
  #checksWithoutView = 0;

  constructor({ term, locks, join, onChange }: GuestOptions) {
    const name = `rockpool-guest/${crypto.randomUUID()}`;
    this.term = term;
    this.#link = new Link(name, {
      show: (patch) => {
        this.#shown = applyPatch(this.#shown, patch as Patch) as Shown;
        onChange();
      },
    });
    void locks.request(name, () => {
      join(name);
      return this.#closed.promise;
    });
  }

  /** False if a message was lost. The answer to each call of this shows that, even if nothing else has changed since. */
  check(): boolean {
    if (this.#shown === undefined) return ++this.#checksWithoutView <= CHECKS_WITHOUT_VIEW_MAX;
    this.#link.call('ping').catch(() => {});
    return !this.#link.isClosed;
  }

  view() {
    return this.#shown?.view;
  }

  transfers() {
    return this.#shown?.transfers ?? [];
  }

  call(name: string, args: readonly unknown[]): Promise<unknown> {
    return this.#link.call(name, ...args);
  }

  close(): void {
    this.#link.close();
    this.#closed.resolve();
  }
}
