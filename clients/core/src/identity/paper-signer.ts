// Signs with the key that a paper stands for.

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

/** The key pair that the 16 bytes on the paper stand for. */
export function paperKeyOf(crypto: CryptoPort, secret: Bytes): PaperKey {
  const priv = paperPrivateKey(secret);
  const point = p256.getPublicKey(priv, false);
  return { point, priv, sign: (message) => crypto.signWithInviteKey(priv, point, message) };
}

/** Undefined unless the text is that of this account's paper key. */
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
