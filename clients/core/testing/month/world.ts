// The servers, the network and the time of one run.

import { crc32 } from 'node:zlib';
import { FakeCluster } from '../fake-cluster.ts';
import { FakeAuthenticator } from '../fake-passkeys.ts';
import { FakePeerNetwork } from '../fake-peers.ts';
import { Dice } from '../mesh/dice.ts';
import { seededFakeCrypto } from '../seeded-crypto.ts';
import { VirtualTime } from '../virtual-time.ts';

export class World {
  readonly time = new VirtualTime();
  readonly cluster: FakeCluster;
  readonly peers: FakePeerNetwork;
  /** Runs before any device starts. */
  beforeStart = async (): Promise<void> => {};
  readonly #seed: number;
  readonly #authenticators = new Map<string, FakeAuthenticator>();

  constructor(seed: number) {
    this.#seed = seed;
    this.cluster = new FakeCluster(this.time, 3, seededFakeCrypto(this.dice('cluster')));
    this.peers = new FakePeerNetwork(this.time, seededFakeCrypto(this.dice('peers')));
  }

  /** Each part has dice of its own, so that leaving out a step changes as little else as possible. */
  dice(part: string): Dice {
    return new Dice(crc32(`${this.#seed} ${part}`));
  }

  authenticatorOf(person: string): FakeAuthenticator {
    const authenticator =
      this.#authenticators.get(person) ??
      new FakeAuthenticator(seededFakeCrypto(this.dice(person)));
    this.#authenticators.set(person, authenticator);
    return authenticator;
  }

  get hasServers(): boolean {
    return this.cluster.nodes.some(({ up }) => up);
  }
}
