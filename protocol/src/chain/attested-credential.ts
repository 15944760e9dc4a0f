// Reads the COSE key from the authenticator data of a registration (WebAuthn section 6.1). Extension
// data may follow the key, so the decoder reads one CBOR item to find where the key ends.

import { decode, decodeFirst } from 'cborg';
import type { Bytes } from '../encoding/bytes.ts';
import { accept, type Result, refuse } from '../encoding/result.ts';
import { COSE_KEY_BYTES_MAX, CREDENTIAL_ID_BYTES_MAX } from '../limits.ts';

const FLAGS_OFFSET = 32;
const FLAG_ATTESTED = 0x40;
/** The length of the credential id follows the rpIdHash (32 bytes), flags (1), counter (4) and AAGUID (16). */
const ID_LENGTH_OFFSET = 53;
/** Limits the combined size of the COSE key and the extension data, which follow the credential id. */
const TAIL_BYTES_MAX = 2 * COSE_KEY_BYTES_MAX;

/**
 * Returns the key of a new credential from its attestation object (WebAuthn section 6.5), which need not be
 * deterministic CBOR. Never throws.
 */
export function coseKeyFromAttestation(attestation: Bytes): Result<Bytes> {
  let authData: unknown;
  try {
    authData = decode(attestation, { useMaps: true }).get('authData');
  } catch {
    return refuse('PROTOCOL_MALFORMED', 'the attestation object is not a CBOR map');
  }
  if (authData instanceof Uint8Array) return coseKeyFromAuthData(authData);
  return refuse('PROTOCOL_MALFORMED', 'the attestation object has no authenticator data');
}

/** Returns the COSE_Key bytes of a new credential, exactly as the authenticator wrote them. Never throws. */
export function coseKeyFromAuthData(authData: Bytes): Result<Bytes> {
  const flags = authData[FLAGS_OFFSET] ?? 0;
  const idLength = ((authData[ID_LENGTH_OFFSET] ?? 0) << 8) | (authData[ID_LENGTH_OFFSET + 1] ?? 0);
  const start = ID_LENGTH_OFFSET + 2 + idLength;
  const tailBytes = authData.length - start;
  if ((flags & FLAG_ATTESTED) === 0 || idLength > CREDENTIAL_ID_BYTES_MAX) {
    return refuse('PROTOCOL_MALFORMED', 'the authenticator data has no credential');
  }
  if (tailBytes <= 0 || tailBytes > TAIL_BYTES_MAX) {
    return refuse('PROTOCOL_MALFORMED', 'the credential key is missing or too long');
  }
  try {
    const tail = authData.slice(start);
    const [, extensions] = decodeFirst(tail, { useMaps: true });
    return accept(tail.slice(0, tail.length - extensions.length));
  } catch {
    return refuse('PROTOCOL_MALFORMED', 'the credential key is not CBOR');
  }
}
