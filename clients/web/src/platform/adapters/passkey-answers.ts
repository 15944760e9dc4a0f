// Reads the fields of WebAuthn responses. Password manager extensions return plain objects without prototype
// and methods, so no method is called here.

import type { PasskeyAssertion, PasskeyRegistration } from '@rockpool/client-core';
import { coseKeyFromAttestation, fromBase64url } from '@rockpool/protocol';

const SECRET_BYTES = 32;

/** Returns undefined if a required field is missing. */
export function readRegistration(answer: unknown): PasskeyRegistration | undefined {
  const response = field(answer, 'response');
  const credential = credentialId(answer);
  const attestation = toBytes(field(response, 'attestationObject'));
  const clientData = toBytes(field(response, 'clientDataJSON'));
  if (!credential || !attestation || !clientData) return undefined;
  const coseKey = coseKeyFromAttestation(attestation);
  return coseKey.ok ? { credential, coseKey: coseKey.value, attestation, clientData } : undefined;
}

/**
 * Returns undefined if a required field is missing. A passkey that was listed in `allowCredentials` may omit its user
 * handle, and then gets an empty one (https://www.w3.org/TR/webauthn-3/#sctn-verifying-assertion, step 6).
 */
export function readAssertion(answer: unknown, isListed = false): PasskeyAssertion | undefined {
  const response = field(answer, 'response');
  const credential = credentialId(answer);
  const authData = toBytes(field(response, 'authenticatorData'));
  const clientData = toBytes(field(response, 'clientDataJSON'));
  const sig = toBytes(field(response, 'signature'));
  const userHandle =
    toBytes(field(response, 'userHandle')) ?? (isListed ? new Uint8Array(0) : undefined);
  if (!credential || !authData || !clientData || !sig || !userHandle) return undefined;
  return { credential, authData, clientData, sig, userHandle };
}

/** Returns undefined unless the result of the `prf` extension has the length that WebAuthn specifies. */
export function readSecret(result: unknown): Uint8Array | undefined {
  const secret = Array.isArray(result) ? Uint8Array.from(result) : toBytes(result);
  return secret?.length === SECRET_BYTES ? secret : undefined;
}

function credentialId(answer: unknown): Uint8Array | undefined {
  return toBytes(field(answer, 'rawId')) ?? toBytes(field(answer, 'id'));
}

function field(value: unknown, name: string): unknown {
  if (typeof value !== 'object' || value === null) return undefined;
  return (value as { readonly [name: string]: unknown })[name];
}

/** Accepts a buffer, a view, or base64url as in the JSON form of credentials. */
function toBytes(value: unknown): Uint8Array | undefined {
  if (typeof value === 'string') return fromBase64url(value);
  if (ArrayBuffer.isView(value)) {
    return new Uint8Array(value.buffer, value.byteOffset, value.byteLength).slice();
  }
  // Buffers from browser extensions belong to another JavaScript realm, so `instanceof ArrayBuffer` is false for them.
  const isBuffer = Object.prototype.toString.call(value) === '[object ArrayBuffer]';
  return isBuffer ? new Uint8Array(value as ArrayBuffer) : undefined;
}
