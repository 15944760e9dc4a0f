// Keeps the link with which the page was opened, until the link is used or declined.

import type { InviteLink } from '@rockpool/protocol';
import type { Platform } from '../base/ports.ts';
import { type Text, worded } from '../base/text/wording.ts';
import { type ArrivalSecret, readArrival } from './arrival.ts';

export class CurrentArrival {
  readonly #platform: Platform;
  readonly #changed: () => void;
  #secret: ArrivalSecret;

  constructor(platform: Platform, changed: () => void) {
    this.#platform = platform;
    this.#changed = changed;
    this.#secret = readArrival(platform.arrivalFragment);
  }

  get secret(): ArrivalSecret {
    return this.#secret;
  }

  /** Discards the link and its secret after it was used or declined. */
  forget(): void {
    this.#discard({ kind: 'none' });
  }

  /** Discards the invite's secret, because the person is already a member of the invite's pool. */
  setMember(poolId: string): void {
    this.#discard({ kind: 'member', poolId });
  }

  /** Restores a discarded link that turns out to be needed after all. */
  restore(secret: ArrivalSecret): void {
    this.#secret = secret;
    this.#changed();
  }

  /** Marks the invite as refused, unless it was used or declined meanwhile. */
  refuse(invite: InviteLink, refusal: Text): void {
    if (this.#secret.kind !== 'invite' || this.#secret.invite !== invite) return;
    this.#secret = { kind: 'invite', invite, ...worded({ refusal }) };
    this.#changed();
  }

  #discard(next: ArrivalSecret): void {
    this.#secret = next;
    this.#platform.clearArrival();
    this.#changed();
  }
}
