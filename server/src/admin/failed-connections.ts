// [ADM-5] Remembers for a few hours which accounts failed to connect to other devices, and advises the operator on the
// relay.

import { accountId, type Ref, type RelayFault } from '@rockpool/protocol';
import type { Step } from '../findings/next-step.ts';
import { UNCONNECTED_MAX } from '../node-messages/node-messages.ts';

/** The text in connectionFindings says "six hours", and must match this value. */
export const FAILURE_KEPT_MS = 6 * 3600 * 1000;
const ACCOUNTS_MIN = 2;

/** A failure names its account so that the account counts once, however many nodes it reports to. */
type Failure = readonly [account: string, relay: RelayFault];

const ADVICE: Readonly<Record<RelayFault, readonly [why: string, remedy: string]>> = {
  none: ['there is no relay', 'Turn the relay on with ROCKPOOL_RELAY=yes'],
  unreached: [
    'their devices did not reach the relay',
    'Check that the relay runs, and open its ports in the firewall',
  ],
  closed: [
    'the relay passed nothing on',
    'Open all ports of the relay in the firewall, and check its public address',
  ],
};

interface FailurePorts {
  nowMs(): number;
  hasRelay(): boolean;
  counted(relay: RelayFault): void;
}

export class FailedConnections {
  readonly #ports: FailurePorts;
  #recent: readonly { readonly failure: Failure; readonly untilMs: number }[] = [];

  constructor(ports: FailurePorts) {
    this.#ports = ports;
  }

  track(user: Ref, relay: RelayFault): void {
    const id = accountId(user);
    const others = this.#current().filter(({ failure }) => failure[0] !== id);
    const added = { failure: [id, relay], untilMs: this.#ports.nowMs() + FAILURE_KEPT_MS } as const;
    this.#recent = [...others, added].slice(-UNCONNECTED_MAX);
    this.#ports.counted(relay);
  }

  /** Omits failures that contradict the current settings, such as "no relay" after the relay has been turned on. */
  list(): readonly Failure[] {
    const hasRelay = this.#ports.hasRelay();
    this.#recent = this.#current();
    return this.#recent
      .map(({ failure }) => failure)
      .filter(([, relay]) => (relay !== 'none') === hasRelay);
  }

  #current() {
    return this.#recent.filter(({ untilMs }) => untilMs > this.#ports.nowMs());
  }
}

/**
 * These findings are never `bad`, which would send an alert, because a member can invent failures or cause failures for
 * others.
 */
export function connectionFindings(failures: readonly Failure[]): readonly Step[] {
  return Object.entries(ADVICE).flatMap(([fault, [why, remedy]]) => {
    const { size } = new Set(failures.filter(([, relay]) => relay === fault).map(([id]) => id));
    if (size < ACCOUNTS_MIN) return [];
    const words = `${size} people failed to connect in the last six hours: ${why}`;
    return { tone: 'fair', words, remedy: `${remedy} (docs/operating/relay-and-stun.md).` };
  });
}
