// Encrypts signals to their recipient, so that nodes cannot read them. Session descriptions are also signed, so that a
// node cannot replace the certificate.

import {
  type Bytes,
  CLOCK_SKEW_MAX_MS,
  concatBytes,
  decodePeerSignal,
  descriptionSignInput,
  encodeCbor,
  equalBytes,
  type PeerSignal,
  type Result,
  refuse,
  type SignedDescription,
  sdpFingerprint,
  utf8,
} from '@rockpool/protocol';
import type { CryptoPort } from '../../base/ports.ts';

/** [CLI-1] Returns the HPKE info of a signal, which binds the signal to the pool, the sender and the recipient. */
export function signalInfo(pool: Bytes, from: Bytes, to: Bytes): Bytes {
  return concatBytes(utf8('rockpool/signal/v1'), new Uint8Array(1), pool, from, to);
}

export function encryptSignal(
  crypto: CryptoPort,
  signal: PeerSignal,
  ecdhPoint: Bytes,
  info: Bytes,
): Promise<Bytes> {
  return crypto.encrypt(ecdhPoint, encodeCbor(signal), info);
}

export async function signDescription(
  description: Omit<SignedDescription, 'sig'>,
  sign: (message: Bytes) => Promise<Bytes>,
): Promise<SignedDescription> {
  return { ...description, sig: await sign(descriptionSignInput(description)) };
}

export interface DescriptionContext {
  readonly pool: Bytes;
  readonly from: Bytes;
  readonly to: Bytes;
  /** The sender's public signing key, from its verified chain. */
  readonly point: Bytes;
  readonly nowMs: number;
}

export interface VerifiedDescription {
  readonly description: Pick<SignedDescription, 'role' | 'sdp' | 'offer'>;
  readonly sdp: string;
  /** SHA-256 of the certificate that the description announces. */
  readonly fingerprint: Bytes;
}

export function decodeSignal(plain: Bytes, pool: Bytes): Result<PeerSignal> {
  const decoded = decodePeerSignal(plain);
  if (!decoded.ok) return decoded;
  return equalBytes(decoded.value.pool, pool)
    ? decoded
    : refuse('PEER_BINDING', 'the signal belongs to another pool');
}

/** Runs all checks that a description must pass before it is applied to the connection. */
export async function verifyDescription(
  crypto: CryptoPort,
  description: SignedDescription,
  context: DescriptionContext,
): Promise<Result<VerifiedDescription>> {
  const { pool, from, to, sig, time, sdp } = description;
  const isForThisPair =
    equalBytes(pool, context.pool) && equalBytes(from, context.from) && equalBytes(to, context.to);
  if (!isForThisPair)
    return refuse('PEER_BINDING', 'the description belongs to another pair of devices');
  if (Math.abs(time - context.nowMs) > CLOCK_SKEW_MAX_MS) {
    return refuse('PEER_BINDING', 'the description is too old, or the clock of a device is wrong');
  }
  if ((description.role === 'answer') !== (description.offer !== undefined)) {
    return refuse(
      'PEER_BINDING',
      'an answer must contain the hash of its offer, and an offer must not contain one',
    );
  }
  if (!(await crypto.verifyP256(context.point, descriptionSignInput(description), sig))) {
    return refuse('PEER_BINDING', 'the signature of the description is invalid');
  }
  let text: string;
  try {
    text = new TextDecoder('utf-8', { fatal: true }).decode(sdp);
  } catch {
    return refuse('PEER_FINGERPRINT', 'the description is not valid UTF-8');
  }
  const fingerprint = sdpFingerprint(text);
  if (!fingerprint.ok) return fingerprint;
  return { ok: true, value: { description, sdp: text, fingerprint: fingerprint.value } };
}
