// Provides the engine's API to the components of one tab. The API stays the same object when the engine moves to
// another tab, and keeps the last view meanwhile, so that nothing on the screen is rebuilt.

import type { ActionResult, ClientView, Id, Rockpool, SendOptions } from '@rockpool/client-core';
import { ACTION_NAMES, ACTIONS, type ActionName, type Backend } from '@rockpool/client-core/remote';
import { log } from '../log.ts';

export interface TabRockpoolOptions {
  /** Resolves when this tab runs the engine. */
  takeOver(): Promise<unknown>;
  stop(): Promise<void>;
  /** Returns the result for an action that was not answered because the engine's tab has gone. */
  failure(): ActionResult<never>;
}

export class TabRockpool<Used extends Backend> {
  readonly rockpool: Rockpool;
  readonly #options: TabRockpoolOptions;
  readonly #listeners = new Set<() => void>();
  /** The backend is undefined while the engine moves to another tab. */
  #backend: Used | undefined;
  #view: ClientView | undefined;
  #activePool: readonly [poolId: Id | undefined, isScrolled: boolean] = [undefined, false];

  constructor(options: TabRockpoolOptions) {
    this.#options = options;
    const actions = ACTION_NAMES.map((name) => [
      name,
      (...args: unknown[]) => this.#run(name, args),
    ]);
    this.rockpool = {
      ...(Object.fromEntries(actions) as Pick<Rockpool, ActionName>),
      view: () => this.#view as ClientView,
      subscribe: (listener) => this.#subscribe(listener),
      transfers: () => this.#backend?.transfers() ?? [],
      setActivePool: (poolId, _alsoShown, scrolled = []) => {
        this.#activePool = [poolId, scrolled.some((id) => id === poolId)];
        this.#sendActivePool();
      },
      stop: options.stop,
    };
  }

  /** Must be called whenever the backend or its view has changed. A backend is used only once it has a view. */
  update(backend: Used | undefined): void {
    const view = backend?.view();
    const isNew = backend !== this.#backend;
    this.#backend = view === undefined ? undefined : backend;
    if (view === undefined) return;
    this.#view = view;
    if (isNew) this.#sendActivePool();
    for (const listener of [...this.#listeners]) listener();
  }

  async #call(...call: Parameters<Backend['call']>): Promise<unknown> {
    return (this.#backend ?? (await this.ready())).call(...call);
  }

  async #run(name: ActionName, args: readonly unknown[]): Promise<unknown> {
    try {
      if (ACTIONS[name] === 'here') await this.#takeOver();
      const { sendId, once } = Object(args.at(-1)) as SendOptions & { readonly once?: boolean };
      const isRepeatable = sendId || once || ACTIONS[name] === 'idempotent';
      return await (isRepeatable ? this.#callWithRetry(name, args) : this.#call(name, args));
    } catch (cause) {
      log.warn('An action did not reach the engine.', cause);
      return ACTIONS[name] === 'sent' ? undefined : this.#options.failure();
    }
  }

  /**
   * Repeats the action if the engine moves to another tab before answering. A message with a `sendId` or `once` is
   * still stored only once.
   */
  async #callWithRetry(name: ActionName, args: readonly unknown[]): Promise<unknown> {
    const backend = await this.ready();
    const sent = (await this.#call(name, args).catch(
      this.#options.failure,
    )) as ActionResult<unknown>;
    return sent.ok || backend === this.#backend ? sent : this.#callWithRetry(name, args);
  }

  /** Resolves to the backend, and waits for it if the engine is moving to another tab. */
  async ready(): Promise<Used> {
    while (this.#backend === undefined) await this.#nextView();
    return this.#backend;
  }

  /**
   * Takes over the engine, and waits for its first attempt to connect to a server. An action that ran earlier would
   * fail as if the servers were unreachable.
   */
  async #takeOver(): Promise<void> {
    const before = this.#backend;
    await this.#options.takeOver();
    if (before !== undefined && before === this.#backend) return;
    while (this.#backend === undefined || this.#view?.server.status === 'connecting') {
      await this.#nextView();
    }
  }

  #sendActivePool(): void {
    // A failure is ignored, because if the engine's tab has gone, the active pool is sent again to the next engine.
    Promise.resolve(this.#backend?.call('setActivePool', this.#activePool)).catch(() => {});
  }

  #subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  #nextView(): Promise<void> {
    return new Promise((resolve) => {
      const unsubscribe = this.#subscribe(() => {
        unsubscribe();
        resolve();
      });
    });
  }
}
