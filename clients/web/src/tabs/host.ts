// Serves the engine to this tab and to its guests.

import type { ClientView, Id, Rockpool } from '@rockpool/client-core';
import { type Callable, Link } from './link.ts';
import { patchBetween } from './patch.ts';
import { ACTION_NAMES, ACTIONS, type Backend, type Shown } from './protocol.ts';

export interface SharedEngine {
  readonly rockpool: Rockpool;
  readonly blobs: { asFile(name: string): Promise<File | undefined> };
}

const THIS_TAB = '';
const NO_ARRIVAL = { kind: 'none' } as const;

export class Host implements Backend {
  readonly #engine: SharedEngine;
  readonly #locks: Pick<LockManager, 'request'>;
  /** By the name of the link. `shown` is what the guest has got so far. */
  readonly #guests = new Map<string, { readonly link: Link; shown?: Shown }>();
  /** The pool that each visible tab shows; the newest choice last. */
  readonly #seen = new Map<string, Id>();
  readonly #unsubscribe: () => void;

  constructor(engine: SharedEngine, locks: Pick<LockManager, 'request'>, onChange: () => void) {
    this.#engine = engine;
    this.#locks = locks;
    this.#unsubscribe = engine.rockpool.subscribe(() => {
      onChange();
      this.#sendChanges();
    });
  }

  view(): ClientView | undefined {
    const view = this.#engine.rockpool.view();
    return view.stage === 'starting' ? undefined : view;
  }

  transfers() {
    return this.#engine.rockpool.transfers();
  }

  call(name: Parameters<Backend['call']>[0], args: readonly unknown[], tab = THIS_TAB): unknown {
    if (name === 'setActivePool') return this.#setSeen(tab, args[0] as Id | undefined);
    if (name === 'asFile') return this.#engine.blobs.asFile(args[0] as string);
    return (this.#engine.rockpool[name] as Callable)(...args);
  }

  seenPools(): readonly Id[] {
    return [...this.#seen.values()];
  }

  admit(name: string): void {
    const actions = ACTION_NAMES.filter((action) => ACTIONS[action] !== 'here');
    const offered = [...actions, 'setActivePool' as const, 'asFile' as const].map((action) => [
      action,
      (...args: unknown[]) => this.call(action, args, name),
    ]);
    const link = new Link(name, { ...Object.fromEntries(offered), ping: () => {} });
    this.#guests.set(name, { link });
    this.#sendChanges();
    // The lock is granted when the guest has gone, however its tab ended.
    void this.#locks.request(name, async () => {
      link.close();
      if (this.#guests.delete(name)) this.#setSeen(name, undefined);
    });
  }

  close(): void {
    this.#unsubscribe();
    for (const { link } of this.#guests.values()) link.close();
    this.#guests.clear();
  }

  #setSeen(tab: string, poolId: Id | undefined): void {
    this.#seen.delete(tab);
    if (poolId !== undefined) this.#seen.set(tab, poolId);
    const seen = this.seenPools();
    this.#engine.rockpool.setActivePool(seen.at(-1), seen);
  }

  #sendChanges(): void {
    const view = this.view();
    if (view === undefined || this.#guests.size === 0) return;
    // A link and a pairing concern only the tab in which they began.
    const { linking: _linking, ...shared } = view;
    const shown = { view: { ...shared, arrival: NO_ARRIVAL }, transfers: this.transfers() };
    for (const guest of this.#guests.values()) {
      const patch = patchBetween(guest.shown, shown);
      guest.shown = shown;
      if (patch !== undefined) guest.link.call('show', patch).catch(() => {});
    }
  }
}
