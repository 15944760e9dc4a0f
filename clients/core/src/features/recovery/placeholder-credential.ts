// Builds the data that an authenticator would produce, for a placeholder passkey (W3C WebAuthn sections 6.1, 6.5 and
// 8.7).

import { p256 } from '@noble/curves/nist.js';
import {
  type Bytes,
  concatBytes,
  encodeCbor,
  type Signature,
  sha256Bytes,
  toBase64url,
  utf8,
} from '@rockpool/protocol';
import type { CryptoPort, KeyPair } from '../../base/ports.ts';
import { PLACEHOLDER_ID } from '../../identity/chains/placeholder.ts';

export interface Party {
  readonly rpId: string;
  readonly origin: string;
}

/** Nodes and devices refuse a credential without the flags for user presence and user verification. */
const FLAGS_UP_UV = 0x05;
const FLAG_AT = 0x40;
const COUNTER_BYTES = 4;
const AAGUID_BYTES = 16;

/** Returns the COSE_Key {1: 2 (EC2), 3: -7 (ES256), -1: 1 (P-256), -2: x, -3: y}. */
export function coseKeyOf(point: Bytes): Bytes {
  return concatBytes(
    Uint8Array.of(0xa5, 0x01, 0x02, 0x03, 0x26, 0x20, 0x01, 0x21, 0x58, 0x20),
    point.subarray(1, 33),
    Uint8Array.of(0x22, 0x58, 0x20),
    point.subarray(33),
  );
}

/** The attestation format `none` has no signature, so no private key is needed. */
export function attest({ rpId, origin }: Party, coseKey: Bytes, challenge: Bytes) {
  const authData = concatBytes(
    authDataOf(rpId, FLAGS_UP_UV | FLAG_AT),
    new Uint8Array(AAGUID_BYTES),
    Uint8Array.of(0, PLACEHOLDER_ID.length),
    PLACEHOLDER_ID,
    coseKey,
  );
  return {
    attestation: encodeCbor({ fmt: 'none', attStmt: {}, authData }),
    clientData: clientDataOf('webauthn.create', origin, challenge),
  };
}

export async function signAsPlaceholder(
  crypto: CryptoPort,
  { rpId, origin }: Party,
  { priv, pub }: KeyPair,
  challenge: Bytes,
): Promise<Signature> {
  const authData = authDataOf(rpId, FLAGS_UP_UV);
  const clientData = clientDataOf('webauthn.get', origin, challenge);
  const message = concatBytes(authData, sha256Bytes(clientData));
  const raw = await crypto.signWithInviteKey(priv, pub, message);
  const sig = p256.Signature.fromBytes(raw).toBytes('der');
  return { by: 'passkey', credential: PLACEHOLDER_ID, authData, clientData, sig };
}

function authDataOf(rpId: string, flags: number): Bytes {
  return concatBytes(sha256Bytes(utf8(rpId)), Uint8Array.of(flags), new Uint8Array(COUNTER_BYTES));
}

function clientDataOf(type: string, origin: string, challenge: Bytes): Bytes {
  return utf8(JSON.stringify({ type, challenge: toBase64url(challenge), origin }));
}
