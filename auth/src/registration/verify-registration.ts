// Verifies a new account: the genesis, and the passkey's create() response with SimpleWebAuthn. The response must match the genesis, this
// socket's nonce and this relying party. With attestation `none` it is not signed, so it does not prove that an authenticator created the
// credential. It is not stored.

import {
  accept,
  type Bytes,
  equalBytes,
  type Result,
  refuse,
  registrationChallenge,
  toBase64url,
  type UserGenesis,
  type UserState,
  validateUserChainEntry,
} from '@rockpool/protocol';
import { verifyRegistrationResponse } from '@simplewebauthn/server';
import { decodeAttestationObject } from '@simplewebauthn/server/helpers';
import type { RelyingParty, VerifyChecks } from '../relying-party.ts';

/** ES256, EdDSA, RS256. Fixed, because the library's default depends on the runtime and may include algorithms that others cannot verify. */
const ALGORITHMS = [-7, -8, -257];

export interface RegistrationRequest {
  /** Envelope of the user.genesis. */
  readonly genesis: Bytes;
  readonly attestation: Bytes;
  readonly clientData: Bytes;
  /** The nonce of this socket's hello. */
  readonly nonce: Bytes;
  /** The origin that opened this socket. */
  readonly origin: string;
  readonly nowMs: number;
}

/** The state of the new account, or the reason for a refusal. Never throws. */
export async function verifyRegistration(
  party: RelyingParty,
  verify: VerifyChecks,
  request: RegistrationRequest,
): Promise<Result<UserState>> {
  const checked = validateUserChainEntry(undefined, request.genesis, request.nowMs);
  if (!checked.ok) return checked;
  const { statement, state, checks } = checked.value;
  if (statement.kind !== 'user.genesis')
    return refuse('CHAIN_MALFORMED', 'the first link is not a genesis');
  if (!verify(checks)) return refuse('CHAIN_SIGNATURE', 'the genesis is not signed by its device');
  const wrong = await wrongResponse(party, request, statement, state.handle);
  return wrong === undefined ? accept(state) : refuse('AUTH_PASSKEY', wrong);
}

async function wrongResponse(
  party: RelyingParty,
  request: RegistrationRequest,
  genesis: UserGenesis,
  handle: Bytes,
): Promise<string | undefined> {
  const { credential } = genesis;
  if (credential.rpId !== party.rpId) return 'the credential belongs to another relying party';
  if (!party.origins.includes(request.origin))
    return 'this server does not allow the origin of the page';
  if (!credential.origins.includes(request.origin))
    return 'the origin of the page is not among those of the credential';
  if (isEmbedded(request.clientData)) return 'the passkey was created in an embedded page';
  const challenge = registrationChallenge(request.nonce, handle);
  const response = await registrationResponse(party, request, credential.id, challenge);
  if (response === undefined) return 'the registration response is invalid';
  if (response.credential.id !== toBase64url(credential.id))
    return 'the response has another credential id than the genesis';
  return equalBytes(response.credential.publicKey, credential.key)
    ? undefined
    : 'the response has another key than the genesis';
}

async function registrationResponse(
  party: RelyingParty,
  request: RegistrationRequest,
  credentialId: Bytes,
  challenge: Bytes,
) {
  const id = toBase64url(credentialId);
  try {
    const attestation = decodeAttestationObject(new Uint8Array(request.attestation));
    if (!isFreeOfCertificates(attestation)) return undefined;
    const verified = await verifyRegistrationResponse({
      response: {
        id,
        rawId: id,
        type: 'public-key',
        response: {
          attestationObject: toBase64url(request.attestation),
          clientDataJSON: toBase64url(request.clientData),
        },
        clientExtensionResults: {},
      },
      expectedChallenge: toBase64url(challenge),
      expectedOrigin: request.origin,
      expectedRPID: party.rpId,
      requireUserVerification: true,
      supportedAlgorithmIDs: ALGORITHMS,
    });
    return verified.registrationInfo;
  } catch {
    return undefined; // The library throws if the response is invalid. Its message is dropped, because it quotes the client's data.
  }
}

/**
 * The attestation must be absent (`none`) or self attestation, which some authenticators send without being
 * asked (WebAuthn section 8.2). Certificates are refused, because the library would send network requests to
 * check their revocation.
 */
function isFreeOfCertificates(attestation: ReturnType<typeof decodeAttestationObject>): boolean {
  const fmt = attestation.get('fmt');
  return (
    fmt === 'none' || (fmt === 'packed' && attestation.get('attStmt').get('x5c') === undefined)
  );
}

/** Whether the passkey was created in an embedded page. Rockpool never does that, but SimpleWebAuthn allows it if topOrigin is absent. */
function isEmbedded(clientData: Bytes): boolean {
  try {
    const parsed: unknown = JSON.parse(
      new TextDecoder('utf-8', { fatal: true }).decode(clientData),
    );
    if (typeof parsed !== 'object' || parsed === null) return true;
    const data = new Map<string, unknown>(Object.entries(parsed));
    const crossOrigin = data.get('crossOrigin');
    return (crossOrigin !== undefined && crossOrigin !== false) || data.has('topOrigin');
  } catch {
    return true;
  }
}
