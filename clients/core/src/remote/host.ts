// Serves the engine to its guests, and to the tab in which it runs.

import type { Rockpool } from '../rockpool.ts';
import type { ClientView } from '../view/client.ts';
import type { Id } from '../view/entries.ts';
import { ACTION_NAMES, ACTIONS, type Backend, type Shown } from './actions.ts';
import { type Callable, type Channel, Link } from './link.ts';
import { patchBetween } from './patch.ts';

const NO_ARRIVAL = { kind: 'none' } as const;

/** An engine that a program has written against an earlier release lacks the later actions. */
type Served = Pick<Rockpool, 'view' | 'subscribe' | 'transfers' | 'setActivePool'> &
  Partial<Rockpool>;

export class Host implements Backend {
  readonly #rockpool: Served;
  /** With what each guest has got so far. */
  readonly #guests = new Map<Link, Shown | undefined>();
  /** The pool that each visible page shows; the newest choice last. The host's own page has no link. */
  readonly #seen = new Map<Link | undefined, { poolId: Id; isScrolled: boolean }>();
  readonly #unsubscribe: () => void;

  constructor(rockpool: Served, onChange: () => void) {
    this.#rockpool = rockpool;
    this.#unsubscribe = rockpool.subscribe(() => {
      onChange();
      this.#sendChanges();
    });
  }

  view(): ClientView | undefined {
    const view = this.#rockpool.view();
    return view.stage === 'starting' ? undefined : view;
  }

  transfers() {
    return this.#rockpool.transfers();
  }

  call(name: Parameters<Backend['call']>[0], args: readonly unknown[], guest?: Link): unknown {
    if (name !== 'setActivePool') return (this.#rockpool[name] as Callable)(...args);
    return this.#setSeen(guest, args[0] as Id | undefined, args[1] === true);
  }

  seenPools(): readonly Id[] {
    return [...this.#seen.values()].map(({ poolId }) => poolId);
  }

  /** `own`: functions that add to the actions, or replace some. Returns a function to call when the guest has gone. */
  admit(channel: Channel, own: Readonly<Record<string, Callable>>): () => void {
    const actions = ACTION_NAMES.filter((action) => ACTIONS[action] !== 'here');
    const offered = [...actions, 'setActivePool' as const].map((action) => [
      action,
      (...args: unknown[]) => this.call(action, args, link),
    ]);
    const link: Link = new Link(channel, { ...Object.fromEntries(offered), ...own });
    this.#guests.set(link, undefined);
    this.#sendChanges();
    return () => {
      link.close();
      if (this.#guests.delete(link)) this.#setSeen(link, undefined);
    };
  }

  close(): void {
    this.#unsubscribe();
    for (const link of this.#guests.keys()) link.close();
    this.#guests.clear();
  }

  /** `isScrolled`: the page says which entries it shows. Those of released versions do not. */
  #setSeen(guest: Link | undefined, poolId: Id | undefined, isScrolled = false): void {
    this.#seen.delete(guest);
    if (poolId !== undefined) this.#seen.set(guest, { poolId, isScrolled });
    const seen = this.seenPools();
    const scrolled = [...this.#seen.values()].filter((it) => it.isScrolled).map((it) => it.poolId);
    this.#rockpool.setActivePool(seen.at(-1), seen, scrolled);
  }

  #sendChanges(): void {
    const view = this.view();
    if (view === undefined || this.#guests.size === 0) return;
    // A link and a pairing concern only the tab in which they began.
    const { linking: _linking, ...shared } = view;
    const shown = { view: { ...shared, arrival: NO_ARRIVAL }, transfers: this.transfers() };
    for (const [link, before] of this.#guests) {
      const patch = patchBetween(before, shown);
      this.#guests.set(link, shown);
      // A guest that has gone cannot answer. Whoever has admitted it removes it.
      if (patch !== undefined) link.call('show', patch).catch(() => {});
    }
  }
}
