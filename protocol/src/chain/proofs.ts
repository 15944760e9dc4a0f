// Builds the bytes that short-lived signatures cover: authentication of a socket, proof of an invite key, admission of
// an account. The inputs differ in their tags or fields, so that a signature made for one purpose is invalid for the
// others.

import type { Bytes } from '../encoding/bytes.ts';
import { encodeCbor } from '../encoding/cbor.ts';
import { signInput } from '../encoding/hash.ts';
import type { InviteProof, PaperProof, SocketProof } from '../wire/client-frames.ts';
import type { Enrolment } from './statements.ts';

/** Returns the bytes that a device signs to authenticate one socket. */
export function socketProofBytes(proof: SocketProof): Bytes {
  return signInput('ws', encodeCbor(proof));
}

/** Returns the bytes that an invite's key signs to fetch the pool's chain. */
export function inviteProofBytes(proof: InviteProof): Bytes {
  return signInput('ws', encodeCbor(proof));
}

/** Returns the bytes that a paper key signs to fetch the chain of its account. */
export function paperProofBytes(proof: PaperProof): Bytes {
  return signInput('ws', encodeCbor(proof));
}

/** Returns the bytes that an invite's key signs to admit a new account to the realm. */
export function admitInput(realm: Bytes, handle: Bytes): Bytes {
  return signInput('admit', realm, handle);
}

/** Encodes the certificate whose hash (enrolmentChallenge) a passkey signs. */
export function encodeEnrolment(enrolment: Enrolment): Bytes {
  return encodeCbor(enrolment);
}
