// A network with properties set by the test.

import type { NetworkMeasurement } from '../src/base/network/measurement.ts';
import type { NetworkPort } from '../src/base/ports.ts';

export class FakeNetwork implements NetworkPort {
  /** The result of a measurement, without the servers, which all answer. */
  result: Omit<NetworkMeasurement, 'servers'> = {
    translated: true,
    mapping: 'steady',
    filtering: 'samePort',
    ipv6: 'none',
  };
  readonly #watchers = new Set<() => void>();

  watch(changed: () => void): () => void {
    this.#watchers.add(changed);
    return () => void this.#watchers.delete(changed);
  }

  async measure(stunUrls: readonly string[]): Promise<NetworkMeasurement> {
    const servers = stunUrls.map((url) => ({ url, answered: true, roundTripMs: 20 }));
    return { servers, ...this.result };
  }

  /** Moves the device to another network. */
  change(): void {
    for (const changed of this.#watchers) changed();
  }
}
