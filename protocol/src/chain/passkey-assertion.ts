// Verifies a passkey's assertion in a chain (W3C WebAuthn section 7.2). The challenge is the hash of an enrolment
// certificate. The assertion is checked against the credential in the chain, never against values that a server sends.
// docs/internals/protocol.md lists the rules that every reader applies.

import { toBase64url } from '../encoding/base64url.ts';
import { type Bytes, concatBytes, equalBytes, utf8 } from '../encoding/bytes.ts';
import { sha256Bytes, taggedHash } from '../encoding/hash.ts';
import { accept, type Result, refuse } from '../encoding/result.ts';
import { parseCoseKey, passkeySignature } from './cose.ts';
import { isRelatedOrigin } from './credential.ts';
import type { Credential } from './statements.ts';
import type { SignatureCheck } from './validated-chain-entry.ts';

/** An authenticator's response to navigator.credentials.get(). */
export interface Assertion {
  readonly authData: Bytes;
  readonly clientData: Bytes;
  readonly sig: Bytes;
}

const FLAG_UP = 0x01;
const FLAG_UV = 0x04;
const FLAG_BE = 0x08;
const FLAG_BS = 0x10;
const FLAG_AT = 0x40;
const FLAG_ED = 0x80;
const AUTH_DATA_BYTES = 37;
const UTF8 = new TextDecoder('utf-8', { fatal: true });

/** Returns the challenge for navigator.credentials.get(): the hash of the certificate that the client built. */
export function enrolmentChallenge(certificate: Bytes): Bytes {
  return taggedHash('enrol', certificate);
}

/** Returns the challenge for navigator.credentials.create(): a hash of the socket's nonce and the new user's handle. */
export function registrationChallenge(nonce: Bytes, handle: Bytes): Bytes {
  return taggedHash('register', nonce, handle);
}

/** Checks everything but the signature, which is returned for the caller to verify. */
export function validateAssertion(
  credential: Credential,
  challenge: Bytes,
  assertion: Assertion,
): Result<SignatureCheck> {
  const data = parseClientData(assertion.clientData);
  if (data?.get('type') !== 'webauthn.get') return refuse('AUTH_PASSKEY', 'not an assertion');
  if (data.get('challenge') !== toBase64url(challenge)) {
    return refuse('AUTH_CHALLENGE', 'the assertion has another challenge');
  }
  const problem =
    originProblem(data, credential.origins) ?? authDataProblem(assertion.authData, credential.rpId);
  if (problem !== undefined) return refuse('AUTH_PASSKEY', problem);
  const key = parseCoseKey(credential.key);
  if (!key.ok) return key;
  const signature = passkeySignature(key.value, assertion.sig);
  if (signature === undefined)
    return refuse('CHAIN_SIGNATURE', 'the signature is not in canonical form');
  const message = concatBytes(assertion.authData, sha256Bytes(assertion.clientData));
  return accept({ kind: 'cose', key: credential.key, message, signature });
}

/**
 * Validates an assertion in a chain entry. A WebAuthn related origin is accepted like a listed origin, so that passkeys
 * survive a change of host name (ADR 0030).
 */
export function validateChainAssertion(
  credential: Credential,
  challenge: Bytes,
  assertion: Assertion,
): Result<SignatureCheck> {
  const origin = assertionOrigin(assertion);
  const origins = isRelatedOrigin(origin, credential.rpId) ? [origin] : credential.origins;
  return validateAssertion({ ...credential, origins }, challenge, assertion);
}

/** Returns the origin of the page that asked for the assertion, or an empty string if the client data names no origin. */
export function assertionOrigin({ clientData }: Assertion): string {
  const origin = parseClientData(clientData)?.get('origin');
  return typeof origin === 'string' ? origin : '';
}

/** Browsers may add members to clientDataJSON, so it is parsed and not compared as text. */
function parseClientData(clientData: Bytes): ReadonlyMap<string, unknown> | undefined {
  try {
    const parsed: unknown = JSON.parse(UTF8.decode(clientData));
    const isObject = typeof parsed === 'object' && parsed !== null;
    return isObject ? new Map<string, unknown>(Object.entries(parsed)) : undefined;
  } catch {
    return undefined;
  }
}

function originProblem(
  data: ReadonlyMap<string, unknown>,
  origins: readonly string[],
): string | undefined {
  const origin = data.get('origin');
  if (typeof origin !== 'string' || !origins.includes(origin)) return 'origin is not listed';
  const crossOrigin = data.get('crossOrigin');
  if (crossOrigin !== undefined && crossOrigin !== false) return 'crossOrigin is not false';
  return data.has('topOrigin') ? 'topOrigin is present' : undefined;
}

function authDataProblem(authData: Bytes, rpId: string): string | undefined {
  if (!equalBytes(authData.subarray(0, 32), sha256Bytes(utf8(rpId)))) return 'rpId differs';
  const flags = authData[32] ?? 0;
  if ((flags & FLAG_UP) === 0) return 'user presence is missing';
  if ((flags & FLAG_UV) === 0) return 'user verification is missing';
  if ((flags & FLAG_BS) !== 0 && (flags & FLAG_BE) === 0)
    return 'the passkey is backed up but not eligible for backup';
  if ((flags & FLAG_AT) !== 0) return 'an assertion has attested credential data';
  const extended = (flags & FLAG_ED) !== 0;
  const fits = extended ? authData.length > AUTH_DATA_BYTES : authData.length === AUTH_DATA_BYTES;
  return fits ? undefined : 'authData has the wrong length';
}
