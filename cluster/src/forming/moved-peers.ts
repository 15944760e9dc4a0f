// Finds peers among the addresses that the operator has named. Nodes that have all moved cannot tell each other.
// A finding is only a further address to dial: the connection checks the peer's key as always.

import { setTimeout as sleep } from 'node:timers/promises';
import type { TLSSocket } from 'node:tls';
import { exponentialMs } from '@rockpool/async/backoff';
import type { StartOptions } from '../options.ts';
import { provenFingerprints } from '../peer/node-key.ts';
import type { ClusterStatus } from '../ports.ts';
import { ask } from './secret-channel.ts';
import { addressesOf } from './survey.ts';

/** The pause doubles, because a peer may be away for good, or refuse this node's secret. */
const PAUSES = { firstMs: 3_000, maxMs: 60_000 };

type Options = Pick<StartOptions, 'secret' | 'namedNodes' | 'logger'>;
type KnownNodes = Pick<ClusterStatus, 'self' | 'peers'>;

export class MovedPeers {
  readonly #options: Options;
  /** By node id. */
  readonly #found = new Map<string, string>();
  readonly #stopping = new AbortController();

  constructor(options: Options) {
    this.#options = options;
  }

  addressOf(nodeId: string): string | undefined {
    return this.#found.get(nodeId);
  }

  /** Ends when all peers are connected. One that moves later can reach this node. */
  async search(known: () => KnownNodes): Promise<void> {
    const { secret, namedNodes = [] } = this.#options;
    if (secret === undefined || namedNodes.length === 0) return;
    const { signal } = this.#stopping;
    for (let round = 0; ; round++) {
      if (!(await sleep(exponentialMs(PAUSES, round), true, { signal }).catch(() => false))) return;
      const { self, peers } = known();
      if (peers.every(({ connected }) => connected)) return;
      const listed = [self.peerAddress, ...peers.map(({ node }) => node.peerAddress)];
      const unlisted = (await this.#resolve(namedNodes)).filter((at) => !listed.includes(at));
      await Promise.all(
        unlisted.map((at) =>
          ask(secret, at, { kind: 'status' }, signal, (socket) => this.#met(at, socket, peers)),
        ),
      );
    }
  }

  stop(): void {
    this.#stopping.abort();
  }

  async #resolve(named: readonly string[]): Promise<readonly string[]> {
    const [name = ''] = named;
    if (named.length > 1) return named;
    return await addressesOf(name).catch(({ code }: NodeJS.ErrnoException) => {
      this.#options.logger.warn({ name, code }, 'the name of the nodes cannot be looked up');
      return [];
    });
  }

  #met(address: string, socket: TLSSocket, peers: KnownNodes['peers']): void {
    for (const { node, connected } of peers) {
      const isItsKey = (key: string) => key === node.fingerprint;
      if (connected || !provenFingerprints(socket, isItsKey).some(isItsKey)) continue;
      this.#found.set(node.id, address);
      this.#options.logger.info({ node: node.name, address }, 'a peer answers at another address');
    }
  }
}
