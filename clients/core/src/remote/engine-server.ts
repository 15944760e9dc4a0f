// Serves the engine to its clients, and to the tab in which the engine runs.

import type { Rockpool } from '../rockpool.ts';
import type { ClientView } from '../view/client.ts';
import type { Id } from '../view/entries.ts';
import { ACTION_NAMES, ACTIONS, type Backend, type Shown } from './actions.ts';
import { patchBetween } from './patch.ts';
import { type Callable, Rpc, type RpcChannel } from './rpc.ts';

const NO_ARRIVAL = { kind: 'none' } as const;

/** The server needs only these members of an engine, and passes on whichever actions the engine has. */
type ServedEngine = Pick<Rockpool, 'view' | 'subscribe' | 'transfers' | 'setActivePool'> &
  Partial<Rockpool>;

export class EngineServer implements Backend {
  readonly #rockpool: ServedEngine;
  /** Maps each client to the view that it has received so far. */
  readonly #clients = new Map<Rpc, Shown | undefined>();
  /**
   * The pool that each visible page shows, the most recently opened last. The engine's own tab has no `Rpc`, so its
   * key is undefined.
   */
  readonly #visiblePools = new Map<Rpc | undefined, { poolId: Id; isScrolled: boolean }>();
  readonly #unsubscribe: () => void;

  constructor(rockpool: ServedEngine, onChange: () => void) {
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

  call(name: Parameters<Backend['call']>[0], args: readonly unknown[], client?: Rpc): unknown {
    if (name !== 'setActivePool') return (this.#rockpool[name] as Callable)(...args);
    return this.#setVisiblePool(client, args[0] as Id | undefined, args[1] === true);
  }

  seenPools(): readonly Id[] {
    return [...this.#visiblePools.values()].map(({ poolId }) => poolId);
  }

  /**
   * Accepts a client. `own` has functions that add to the actions or replace some of them. Returns a function to call
   * when the client has gone.
   */
  admit(channel: RpcChannel, own: Readonly<Record<string, Callable>>): () => void {
    const actions = ACTION_NAMES.filter((action) => ACTIONS[action] !== 'here');
    const offered = [...actions, 'setActivePool' as const].map((action) => [
      action,
      (...args: unknown[]) => this.call(action, args, rpc),
    ]);
    const rpc: Rpc = new Rpc(channel, { ...Object.fromEntries(offered), ...own });
    this.#clients.set(rpc, undefined);
    this.#sendChanges();
    return () => {
      rpc.close();
      if (this.#clients.delete(rpc)) this.#setVisiblePool(rpc, undefined);
    };
  }

  close(): void {
    this.#unsubscribe();
    for (const rpc of this.#clients.keys()) rpc.close();
    this.#clients.clear();
  }

  /** `isScrolled` means that the page reports which entries it shows. Otherwise the whole pool counts as read. */
  #setVisiblePool(client: Rpc | undefined, poolId: Id | undefined, isScrolled = false): void {
    this.#visiblePools.delete(client);
    if (poolId !== undefined) this.#visiblePools.set(client, { poolId, isScrolled });
    const seen = this.seenPools();
    const scrolled = [...this.#visiblePools.values()]
      .filter((it) => it.isScrolled)
      .map((it) => it.poolId);
    this.#rockpool.setActivePool(seen.at(-1), seen, scrolled);
  }

  #sendChanges(): void {
    const view = this.view();
    if (view === undefined || this.#clients.size === 0) return;
    // The link that opened the page (`arrival`) and a pairing (`linking`) belong to the engine's tab, and are not sent.
    const { linking: _pairing, ...shared } = view;
    const shown = { view: { ...shared, arrival: NO_ARRIVAL }, transfers: this.transfers() };
    for (const [rpc, before] of this.#clients) {
      const patch = patchBetween(before, shown);
      this.#clients.set(rpc, shown);
      // The call fails if the client has gone. The code that admitted the client then removes it.
      if (patch !== undefined) rpc.call('show', patch).catch(() => {});
    }
  }
}
