import type { InviteLink } from '@rockpool/protocol';
import type { Platform } from '../base/ports.ts';
import { type Text, worded } from '../base/text/wording.ts';
import { type ArrivalSecret, readArrival } from './arrival.ts';

/** The link with which the page was opened, until it is used or declined. */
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

  /** The person is a member of the invite's pool already, so the secret is not needed. */
  setMember(poolId: string): void {
    this.#discard({ kind: 'member', poolId });
  }

  /** The link is needed after all. */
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
