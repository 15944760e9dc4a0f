// [PER-5] An opener is a pair whose private half only a passkey's PRF unwraps.

import { type Bytes, equalBytes, taggedHash, utf8 } from '@rockpool/protocol';
import { taggedMac } from '@rockpool/protocol/mailbox';
import type { KeyPair } from '../../base/ports.ts';

export const PRF_INPUT = utf8('rockpool/person/v1');
const SALT_BYTES = 16;

/** What a passkey has answered to `PRF_INPUT`. */
export interface PasskeySecret {
  readonly credential: Bytes;
  readonly secret: Bytes;
}

export interface Opener {
  readonly credential: Bytes;
  readonly point: Bytes;
  readonly wrapped: Bytes;
  readonly check: Bytes;
  readonly assertion?: {
    readonly authData: Bytes;
    readonly clientData: Bytes;
    readonly sig: Bytes;
  };
}

/** What a prompt for a passkey's secret has shown. There is no opener if it gave none. */
export interface PasskeyTrial {
  readonly credential: Bytes;
  readonly opener?: Opener;
}

/** What a device has in hand as it comes into an account. */
export interface SignInSecrets {
  readonly passkey?: PasskeySecret;
  readonly trial?: PasskeyTrial;
  readonly paperKey?: KeyPair;
  /** Set for a new account that is to be restorable. It is empty if the passkey gave no secret. */
  readonly firstOpeners?: readonly Opener[];
}

/** [PER-6] What a passkey signs for the opener with this point. */
export function openerChallenge(point: Bytes): Bytes {
  return taggedHash('opener', point);
}

/** [PER-6] The salt of a genesis that vouches for the opener with this point. */
export function openerSalt(point: Bytes): Bytes {
  return openerChallenge(point).slice(0, SALT_BYTES);
}

export function wrapOpener({ priv, pub }: KeyPair, { credential, secret }: PasskeySecret): Opener {
  return {
    credential,
    point: pub,
    wrapped: masked(priv, secret, pub),
    check: checkOf(secret, pub),
  };
}

/** Undefined if another secret has wrapped it. */
export function unwrapOpener(
  { point, wrapped, check }: Opener,
  secret: Bytes,
): KeyPair | undefined {
  const fits = equalBytes(check, checkOf(secret, point));
  return fits ? { pub: point, priv: masked(wrapped, secret, point) } : undefined;
}

function checkOf(secret: Bytes, point: Bytes): Bytes {
  return taggedMac('person', secret, utf8('check'), point);
}

/** Each mask covers only one key, because it depends on that key's point or id. */
export function masked(key: Bytes, secret: Bytes, name: Bytes): Bytes {
  return taggedMac('person', secret, utf8('wrap'), name).map((byte, at) => byte ^ (key[at] ?? 0));
}
