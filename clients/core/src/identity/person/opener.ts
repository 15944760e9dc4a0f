// [PER-5] Wraps and unwraps an `Opener`: a key pair with which a passkey decrypts the account's keyring. Its private
// key can be unwrapped only with the output of the passkey's WebAuthn PRF extension.

import { type Bytes, equalBytes, taggedHash, utf8 } from '@rockpool/protocol';
import { taggedMac } from '@rockpool/protocol/mailbox';
import type { KeyPair } from '../../base/ports.ts';

export const PRF_INPUT = utf8('rockpool/person/v1');
const SALT_BYTES = 16;

/** `secret` is a passkey's PRF output for `PRF_INPUT`. */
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

/** The result of asking a passkey for its PRF secret. `opener`, a key pair wrapped with it, is absent if none came. */
export interface PrfPromptResult {
  readonly credential: Bytes;
  readonly opener?: Opener;
}

/** Lists the secrets that a device has obtained while signing in to an account. */
export interface SignInSecrets {
  readonly passkey?: PasskeySecret;
  readonly trial?: PrfPromptResult;
  readonly paperKey?: KeyPair;
  /**
   * The PRF-wrapped key pairs of a new account, set only if the account's data is to be restorable on a new device. The
   * list is empty if the passkey returned no PRF secret.
   */
  readonly firstOpeners?: readonly Opener[];
}

/** [PER-6] Returns the challenge that a passkey signs to vouch for the key pair whose public key is `point`. */
export function openerChallenge(point: Bytes): Bytes {
  return taggedHash('opener', point);
}

/** [PER-6] Returns the salt for an account's first chain entry that commits the entry to the public key `point`. */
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

/** Returns undefined if the key pair was wrapped with a different secret. */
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

/**
 * Wraps or unwraps `key` by XOR with a mask derived from `secret`. A mask is never reused, because it also depends on
 * `name`, which is the key's public point or id.
 */
export function masked(key: Bytes, secret: Bytes, name: Bytes): Bytes {
  return taggedMac('person', secret, utf8('wrap'), name).map((byte, at) => byte ^ (key[at] ?? 0));
}
