// Defines and validates app passes. With a pass, a device certifies that the holder of a key may enter the rooms of one
// origin in one pool (docs/internals/protocol/apps.md).

import { findMember } from '../chain/pool-members.ts';
import { equalRefs, findDevice, isDeviceActive } from '../chain/position.ts';
import type { DeviceEntry, PoolState, UserState } from '../chain/state-rows.ts';
import type { SignatureCheck } from '../chain/validated-chain-entry.ts';
import { type Bytes, equalBytes, utf8 } from '../encoding/bytes.ts';
import { encodeCbor } from '../encoding/cbor.ts';
import { signInput, taggedHash } from '../encoding/hash.ts';
import {
  bytes,
  headSchema,
  map,
  oneOf,
  refSchema,
  type SchemaType,
  text,
  textThat,
  uint,
} from '../encoding/schema.ts';
import { APP_PASS_LIFE_MAX_MS, CLOCK_SKEW_MAX_MS, DISPLAY_NAME_BYTES_MAX } from '../limits.ts';
import { type AppResult, refuseApp } from './errors.ts';
import { isAppOrigin } from './origin.ts';

/** The origin for programs that share no rooms with web pages. No page can have this origin, and every node allows it. */
export const PROGRAM_ORIGIN = 'rockpool:program';
export const NAME_SALT_BYTES = 16;

export const appPassSchema = map({
  v: oneOf(1),
  realm: bytes(32),
  pool: refSchema,
  /** The newest entry of the pool's chain that the signing device knew. */
  head: headSchema,
  user: refSchema,
  device: bytes(32),
  origin: textThat((it) => it === PROGRAM_ORIGIN || isAppOrigin(it), 'must be an origin'),
  /** The app's public key, an ECDSA P-256 point. */
  key: bytes(65),
  /** The pass has only a hash of the member's name, because nodes read passes and must not learn names. */
  nameHash: bytes(32),
  expiry: uint(),
  sig: bytes(64),
});
export type AppPass = SchemaType<typeof appPassSchema>;

export const memberNameSchema = map({
  name: text(DISPLAY_NAME_BYTES_MAX),
  salt: bytes(NAME_SALT_BYTES),
});
/** The member's name in the pool, which the app shows to its peers only. */
export type MemberName = SchemaType<typeof memberNameSchema>;

export const appGrantSchema = map({ pass: appPassSchema, member: memberNameSchema });
/** The pass and member name that an app receives when it is approved. */
export type AppGrant = SchemaType<typeof appGrantSchema>;

export function hashMemberName({ name, salt }: MemberName): Bytes {
  return taggedHash('appname', salt, utf8(name));
}

/** Returns the bytes that the device signs to issue a pass. */
export function appPassSignInput(pass: Omit<AppPass, 'sig'>): Bytes {
  return signInput('apppass', encodeCbor({ ...pass, sig: undefined }));
}

/** The id leaves out the signature, because anybody can turn an ECDSA signature into a second valid one. */
export function appPassId(pass: Omit<AppPass, 'sig'>): Bytes {
  return taggedHash('apppass', appPassSignInput(pass));
}

export function passCheck(pass: AppPass, device: DeviceEntry): SignatureCheck {
  return {
    kind: 'p256',
    point: device.keys.sign,
    message: appPassSignInput(pass),
    signature: pass.sig,
  };
}

export interface PassChains {
  readonly realm: Bytes;
  readonly pool: PoolState;
  readonly user: UserState;
}

/** [APP-2] Checks everything but the signature. The pass is valid only if the caller also verifies the returned `check`. */
export function validateAppPass(
  pass: AppPass,
  { realm, pool, user }: PassChains,
  nowMs: number,
): AppResult<{ readonly check: SignatureCheck; readonly isOwner: boolean }> {
  const isOurs =
    equalBytes(pass.realm, realm) &&
    equalRefs(pass.pool, pool.ref) &&
    equalRefs(pass.user, user.ref);
  if (!isOurs) return refuseApp('APP_PASS_INVALID', 'it is for other servers or another pool');
  if (pass.expiry <= nowMs) return refuseApp('APP_PASS_EXPIRED', 'its date has passed');
  if (pass.expiry > nowMs + APP_PASS_LIFE_MAX_MS + CLOCK_SKEW_MAX_MS)
    return refuseApp('APP_PASS_INVALID', 'it expires too late');
  const device = findDevice(user, pass.device);
  if (device === undefined || pass.head[0] > pool.seq)
    return refuseApp('APP_PASS_INVALID', 'its device or head is unknown');
  if (!isDeviceActive(device, nowMs)) return refuseApp('APP_PASS_ENDED', 'its device has ended');
  const member = findMember(pool, pass.user);
  if (member === undefined || member.joinedSeq > pass.head[0])
    return refuseApp('APP_PASS_ENDED', 'its membership has ended');
  const check = passCheck(pass, device);
  return { ok: true, value: { check, isOwner: member.role === 'owner' } };
}
