// Provides the engine's API to an agent's window. Unlike a tab, a window cannot take over the engine. So it refuses the
// actions that need the engine in the page, and holds an opened invite itself until the person accepts or dismisses it.

import type { ActionResult, Arrival, ClientView, Rockpool } from '@rockpool/client-core';
import { ACTION_NAMES, ACTIONS, type Backend } from '@rockpool/client-core/remote';
import { type AskAgent, arrivalView, readArrival } from '@rockpool/client-core/window';
import { TabRockpool } from './tab-rockpool.ts';

export interface WindowFailures {
  /** An action returns this result if the connection ended before the agent answered. */
  readonly interrupted: ActionResult<never>;
  readonly notHere: ActionResult<never>;
}

export class WindowRockpool {
  readonly rockpool: Rockpool;
  readonly #api: TabRockpool<Backend>;
  #backend: Backend | undefined;
  #invite: { readonly fragment: string; readonly arrival: Arrival } | undefined;
  #shown: { readonly of: ClientView; readonly view: ClientView } | undefined;

  constructor(askAgent: AskAgent, { interrupted, notHere }: WindowFailures) {
    const nothing = async () => {};
    this.#api = new TabRockpool({ takeOver: nothing, stop: nothing, failure: () => interrupted });
    const remote = this.#api.rockpool;
    const refused = ACTION_NAMES.filter((name) => ACTIONS[name] === 'here');
    this.rockpool = {
      ...remote,
      ...Object.fromEntries(refused.map((name) => [name, async () => notHere])),
      view: () => this.#withInvite(remote.view()),
      dismissArrival: () => this.#setInvite(undefined),
      acceptInvite: async (fragment = this.#invite?.fragment) => {
        const joined = await remote.acceptInvite(fragment);
        if (joined.ok) this.#setInvite(undefined);
        return joined;
      },
      offerFile: (poolId, file, options = {}) => {
        // The agent cannot read a browser's file in place, so `original` is dropped and the file is copied.
        if (!('chosenId' in file))
          return remote.offerFile(poolId, { ...file, original: undefined } as typeof file, options);
        // The caller's `read` also updates the progress bar, and throws if the person has cancelled. The agent reads
        // the real content, so an empty read is made just for those effects.
        const onProgress = (bytes: number) => file.read(bytes, 0);
        return askAgent('offerChosen', { poolId, id: String(file.chosenId), options, onProgress });
      },
    };
  }

  /** Must be called whenever the backend or its view has changed. */
  update(backend: Backend | undefined): void {
    this.#backend = backend;
    this.#api.update(backend);
  }

  /** Puts an invite into the view, so that the page asks whether to join. Returns false if the fragment is not an invite. */
  arrive(fragment: string): boolean {
    const arrival = arrivalView(readArrival(fragment));
    if (arrival.kind === 'invite') this.#setInvite({ fragment, arrival });
    return arrival.kind === 'invite';
  }

  #setInvite(invite: { fragment: string; arrival: Arrival } | undefined): void {
    this.#invite = invite;
    this.#shown = undefined;
    this.#api.update(this.#backend);
  }

  /**
   * Adds the pending invite to the view. The result is cached, because React needs the same object as long as nothing
   * has changed.
   */
  #withInvite(view: ClientView): ClientView {
    const invited = this.#invite?.arrival;
    if (invited?.kind !== 'invite') return view;
    if (this.#shown?.of !== view) {
      const { poolId } = invited;
      const isMember = view.pools.some(({ id }) => id === poolId);
      const arrival = isMember ? ({ kind: 'member', poolId } as const) : invited;
      this.#shown = { of: view, view: { ...view, arrival } };
    }
    return this.#shown.view;
  }
}
