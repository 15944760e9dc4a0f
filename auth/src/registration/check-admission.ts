// Decides who may create an account: one person with the operator's first-admin link, and, unless the operator decided otherwise, people
// with the private key of a valid invite. Admission is a policy of this cluster and is not stored in any chain. Refusals do not say what
// is wrong with a token or invite.

import { timingSafeEqual } from 'node:crypto';
import {
  accept,
  admitInput,
  type Bytes,
  equalRefs,
  findUsableInvite,
  type PoolState,
  type Ref,
  type Result,
  refuse,
  sha256Bytes,
  type UserState,
} from '@rockpool/protocol';
import type { VerifyChecks } from '../relying-party.ts';

/** The first-admin link as the meta group stores it. */
export interface FirstAdmin {
  readonly tokenHash: Bytes;
  readonly expiry: number;
  readonly claimed?: Ref;
}

/** Both reads should be linearizable. */
export interface AdmissionPorts {
  readonly firstAdmin: () => Promise<FirstAdmin | undefined>;
  readonly poolState: (pool: Ref) => Promise<PoolState | undefined>;
  readonly verify: VerifyChecks;
}

export interface AdmissionRequest {
  readonly realm: Bytes;
  /** The new account, as verifyRegistration returned it. */
  readonly user: UserState;
  /** The operator's one-time token. */
  readonly token?: Bytes | undefined;
  readonly admission?: { readonly pool: Ref; readonly key: Bytes; readonly sig: Bytes } | undefined;
  /** Who may create an account: only who has a token, also people with an invite (the default), or everybody. */
  readonly register?: 'admin' | 'invited' | 'everybody';
  readonly nowMs: number;
}

export type Admitted =
  /** The caller must still claim the token in the log, so that only one of two people with the link gets an account. */
  | { readonly by: 'admin'; readonly tokenHash: Bytes }
  | { readonly by: 'pool'; readonly pool: Ref }
  | { readonly by: 'anybody' };

export async function checkAdmission(
  ports: AdmissionPorts,
  request: AdmissionRequest,
): Promise<Result<Admitted>> {
  if (request.token === undefined) {
    if (request.register === 'admin') {
      return refuse('AUTH_CLOSED', 'only the operator admits new accounts');
    }
    if (request.register === 'everybody' && request.admission === undefined) {
      return accept({ by: 'anybody' });
    }
  }
  const admitted =
    request.token !== undefined
      ? await admittedByToken(ports, request, request.token)
      : await admittedByInvite(ports, request);
  return admitted === undefined
    ? refuse('AUTH_ADMISSION', 'neither a valid token nor a valid invite')
    : accept(admitted);
}

/** The token itself is never stored or logged. */
export function firstAdminTokenHash(token: Bytes): Bytes {
  return sha256Bytes(token);
}

async function admittedByToken(
  ports: AdmissionPorts,
  { user, nowMs }: AdmissionRequest,
  token: Bytes,
): Promise<Admitted | undefined> {
  const first = await ports.firstAdmin();
  const tokenHash = firstAdminTokenHash(token);
  const isSame = timingSafeEqual(tokenHash, first?.tokenHash ?? NO_HASH);
  if (first === undefined || !isSame) return undefined;
  const isUsable =
    first.claimed === undefined ? nowMs < first.expiry : equalRefs(first.claimed, user.ref);
  return isUsable ? { by: 'admin', tokenHash } : undefined;
}

const NO_HASH = new Uint8Array(32);

async function admittedByInvite(
  ports: AdmissionPorts,
  { realm, user, admission, nowMs }: AdmissionRequest,
): Promise<Admitted | undefined> {
  if (admission === undefined) return undefined;
  const { pool, key, sig } = admission;
  const message = admitInput(realm, user.handle);
  const signed = ports.verify([{ kind: 'p256', point: key, message, signature: sig }]);
  const state = await ports.poolState(pool);
  const isUsable = state !== undefined && findUsableInvite(state, key, user.ref, nowMs).ok;
  return signed && isUsable ? { by: 'pool', pool } : undefined;
}
