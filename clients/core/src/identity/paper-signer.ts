// Derives the key pair of a paper key, and signs with it.

import { p256 } from '@noble/curves/nist.js';
import {
  type Bytes,
  equalBytes,
  paperKeyHash,
  paperPrivateKey,
  readPaperText,
  type Signature,
  signInput,
  type UserState,
} from '@rockpool/protocol';
import type { CryptoPort } from '../base/ports.ts';

export interface PaperKey {
  readonly point: Bytes;
  readonly priv: Bytes;
  sign(message: Bytes): Promise<Bytes>;
}

/** Derives the key pair from the 16 bytes that are written on the paper. */
export function paperKeyOf(crypto: CryptoPort, secret: Bytes): PaperKey {
  const priv = paperPrivateKey(secret);
  const point = p256.getPublicKey(priv, false);
  return { point, priv, sign: (message) => crypto.signWithInviteKey(priv, point, message) };
}

/** Returns undefined unless `typed` is the text of this account's paper key. */
export function ownPaperKey(
  crypto: CryptoPort,
  { recovery }: UserState,
  typed: string,
): PaperKey | undefined {
  const secret = readPaperText(typed);
  if (!secret.ok || recovery === undefined) return undefined;
  const paper = paperKeyOf(crypto, secret.value);
  return equalBytes(paperKeyHash(paper.point), recovery) ? paper : undefined;
}

export async function signByPaperKey(
  { point, sign }: PaperKey,
  chainEntry: Bytes,
): Promise<Signature> {
  return { by: 'recovery', key: point, sig: await sign(signInput('stmt', chainEntry)) };
}
