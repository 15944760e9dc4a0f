// Loads the code for extra connections, which speed up file transfers, when either device first wants one.

import type { Bytes } from '@rockpool/protocol';
import { logOf } from '../../../base/log.ts';
import type { Peer } from '../peer.ts';
import type { ExtraConnections } from './extra-connections.ts';
import type { ExtraComponents } from './extra-deps.ts';

export class LazyExtraConnections {
  readonly #peer: Peer;
  readonly #components: ExtraComponents;
  #loading: Promise<ExtraConnections> | undefined;
  #loaded: ExtraConnections | undefined;

  constructor(peer: Peer, components: ExtraComponents) {
    this.#peer = peer;
    this.#components = components;
  }

  get preferred() {
    return this.#loaded?.preferred;
  }

  open(): void {
    this.#use((extra) => extra.open());
  }

  move(): void {
    this.#use((extra) => extra.move());
  }

  onSignals(signals: readonly Bytes[]): void {
    for (const signal of signals) this.#use((extra) => extra.onSignal(signal));
  }

  close(): void {
    if (this.#loading !== undefined) this.#use((extra) => extra.close());
  }

  /** If the code cannot be loaded, the first connection carries all files until a later try succeeds. */
  #use(run: (extra: ExtraConnections) => void): void {
    this.#loading ??= import('./extra-connections.ts').then(async ({ loadExtraConnections }) => {
      this.#loaded = await loadExtraConnections(this.#peer, this.#components);
      return this.#loaded;
    });
    this.#loading.then(run, (cause: unknown) => {
      this.#loading = undefined;
      logOf(this.#components.platform, 'mesh').warn(
        'The code of extra connections could not be loaded.',
        cause,
      );
    });
  }
}
