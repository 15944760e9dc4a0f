// Verifies sign-in on another device: the passkey signs an enrolment certificate that the client created. The challenge is the hash of the
// certificate. The node supplies no challenge, so it cannot trick the user into signing a statement of its own.

import {
  accept,
  type Bytes,
  CLOCK_SKEW_MAX_MS,
  type Credential,
  decodeCbor,
  ENROLMENT_BYTES_MAX,
  ENROLMENT_LIFE_MAX_MS,
  enrolmentChallenge,
  enrolmentSchema,
  equalBytes,
  isRelatedOrigin,
  type Refusal,
  type Result,
  refuse,
  toBase64url,
  type UserState,
  validateAssertion,
} from '@rockpool/protocol';
import {
  decoyCheck,
  decoyCredential,
  type RelyingParty,
  type VerifyChecks,
} from '../relying-party.ts';

export interface EnrolmentPorts {
  readonly party: RelyingParty;
  /** From the node's applied state: sign-in needs no quorum. */
  readonly userByHandle: (handle: Bytes) => Promise<UserState | undefined>;
  readonly verify: VerifyChecks;
}

export interface EnrolmentRequest {
  readonly certificate: Bytes;
  readonly credential: Bytes;
  readonly authData: Bytes;
  readonly clientData: Bytes;
  readonly sig: Bytes;
  /** The userHandle that the authenticator presented. */
  readonly handle: Bytes;
  readonly nowMs: number;
}

/** The user whose chain the device may read. The refusal does not reveal whether the user or the passkey exists. */
export async function verifyEnrolment(
  ports: EnrolmentPorts,
  request: EnrolmentRequest,
): Promise<Result<UserState>> {
  const wrong = wrongCertificate(request);
  if (wrong !== undefined) return wrong;
  const user = await ports.userByHandle(request.handle);
  const credential = user?.credentials.find(({ id }) => equalBytes(id, request.credential));
  const holds = assertionHolds(ports, request, credential ?? decoyCredential(ports.party));
  if (user === undefined || credential === undefined || !holds) {
    return refuse('AUTH_PASSKEY', 'the passkey was not accepted');
  }
  return accept(user);
}

/** Errors that depend only on the request may be specific: they reveal nothing about users. */
function wrongCertificate(request: EnrolmentRequest): Refusal | undefined {
  const { certificate, clientData, nowMs } = request;
  const decoded = decodeCbor(certificate, enrolmentSchema, ENROLMENT_BYTES_MAX);
  if (!decoded.ok) return refuse('CHAIN_MALFORMED', `certificate: ${decoded.detail}`);
  const { expiry } = decoded.value;
  if (expiry <= nowMs || expiry > nowMs + ENROLMENT_LIFE_MAX_MS + CLOCK_SKEW_MAX_MS) {
    return refuse(
      'CHAIN_EXPIRED',
      'the enrolment certificate has expired or is valid for too long',
    );
  }
  return challengeOf(clientData) === toBase64url(enrolmentChallenge(certificate))
    ? undefined
    : refuse('AUTH_CHALLENGE', 'the challenge is not the hash of the certificate');
}

/** Always verifies exactly one signature, so that the time reveals nothing. */
function assertionHolds(
  { party, verify }: EnrolmentPorts,
  request: EnrolmentRequest,
  credential: Credential,
): boolean {
  const challenge = enrolmentChallenge(request.certificate);
  const related = party.origins.filter((origin) => isRelatedOrigin(origin, credential.rpId));
  const origins = [...credential.origins, ...related];
  const checked = validateAssertion({ ...credential, origins }, challenge, request);
  const verified = verify([checked.ok ? checked.value : decoyCheck(request.clientData)]);
  return checked.ok && verified;
}

function challengeOf(clientData: Bytes): string | undefined {
  try {
    const parsed: unknown = JSON.parse(
      new TextDecoder('utf-8', { fatal: true }).decode(clientData),
    );
    const challenge = new Map<string, unknown>(Object.entries(parsed ?? {})).get('challenge');
    return typeof challenge === 'string' ? challenge : undefined;
  } catch {
    return undefined;
  }
}
