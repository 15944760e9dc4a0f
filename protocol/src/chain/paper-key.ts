// The paper key: a way back into an account whose passkeys are lost. It is a P-256 key made from 16 random bytes, which
// people write down as seven groups of four characters. The chain holds only a hash of its public key.

import { type Bytes, equalBytes } from '../encoding/bytes.ts';
import { signInput, taggedHash } from '../encoding/hash.ts';
import { accept, type Result, refuse } from '../encoding/result.ts';
import type { Envelope, Signature } from './statements.ts';
import type { SignatureCheck } from './validated-chain-entry.ts';

/** In `user.change`: the account has no paper key any more. */
export const NO_PAPER_KEY: Bytes = new Uint8Array(32);

/** What a chain holds of the paper key. */
export function paperKeyHash(point: Bytes): Bytes {
  return taggedHash('recovery', point);
}

/** The paper key's signature over a link, if the state holds the hash of that key. */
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
