// Checks signatures by a paper key, which recovers an account whose passkeys are lost. A paper key is a P-256 key
// derived from 16 random bytes, which people write down as seven groups of four characters. The chain stores only a
// hash of the public key.

import { type Bytes, equalBytes } from '../encoding/bytes.ts';
import { signInput, taggedHash } from '../encoding/hash.ts';
import { accept, type Result, refuse } from '../encoding/result.ts';
import type { Envelope, Signature } from './statements.ts';
import type { SignatureCheck } from './validated-chain-entry.ts';

/** As the `recovery` field of a `user.change`, this value removes the account's paper key. */
export const NO_PAPER_KEY: Bytes = new Uint8Array(32);

/** Returns the hash of the paper key's public key, which is all that a chain stores of the key. */
export function paperKeyHash(point: Bytes): Bytes {
  return taggedHash('recovery', point);
}

/**
 * Returns the paper key's signature over a chain entry for the caller to verify. Refuses a key whose hash is not
 * `state.recovery`.
 */
export function paperSignature(
  state: { readonly recovery?: Bytes },
  { link: chainEntry }: Pick<Envelope, 'link'>,
  signature: Extract<Signature, { by: 'recovery' }>,
): Result<SignatureCheck> {
  const { key: point, sig } = signature;
  if (state.recovery === undefined || !equalBytes(paperKeyHash(point), state.recovery)) {
    return refuse('CHAIN_AUTHORITY', 'signed by another paper key');
  }
  return accept({ kind: 'p256', point, message: signInput('stmt', chainEntry), signature: sig });
}
