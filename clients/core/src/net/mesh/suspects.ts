// Decides whether a relay is to blame for an unanswered request. Either the relay or the destination device has failed,
// so the failure counts against the relay only if the destination soon answers by another route.

import type { Clock } from '../../base/ports.ts';
import type { Peer } from './peer.ts';
import { relayTo } from './scores.ts';

const SUSPICION_MS = 30_000;

export class SuspectedRelays {
  readonly #clock: Clock;
  readonly #device: string;
  #suspects: readonly { readonly relay: Peer; readonly sinceMs: number }[] = [];

  /** `device` is the id (hex) of the device behind the relays. */
  constructor(clock: Clock, device: string) {
    this.#clock = clock;
    this.#device = device;
  }

  add(relay: Peer): void {
    const others = this.#recent().filter((current) => current.relay.device !== relay.device);
    this.#suspects = [...others, { relay, sinceMs: this.#clock.nowMs() }];
  }

  /** Must be called when the device has answered. `through` is the id (hex) of the relay that carried the answer, if any. */
  onAnswer(through: string | undefined): void {
    for (const { relay } of this.#recent())
      if (relay.device !== through) relay.score?.strike(relayTo(this.#device));
    this.#suspects = [];
  }

  #recent() {
    return this.#suspects.filter(({ sinceMs }) => this.#clock.nowMs() - sinceMs < SUSPICION_MS);
  }
}
