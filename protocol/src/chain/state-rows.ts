// Defines the state of a user or pool after the newest entry of its chain, and the state's encoding in the databases of
// servers and clients. A row is deterministic CBOR with a version; a row of an unknown version is refused.

import type { Bytes } from '../encoding/bytes.ts';
import { decodeCbor, encodeCbor } from '../encoding/cbor.ts';
import { accept, type Result } from '../encoding/result.ts';
import {
  array,
  bytes,
  headSchema,
  map,
  oneOf,
  refSchema,
  type SchemaType,
  uint,
} from '../encoding/schema.ts';
import {
  CHAIN_ENTRIES_MAX,
  INVITE_USES_MAX,
  POOL_INVITES_OPEN_MAX,
  POOL_MEMBERS_MAX,
  STATE_ROW_BYTES_MAX,
  USER_PASSKEYS_MAX,
} from '../limits.ts';
import { capabilitySchema, credentialSchema, deviceSchema, poolRoleSchema } from './statements.ts';

/**
 * Limits the invites in a pool's state, which keeps open invites, and used invites for up to a week. The same limit
 * applies to the total number of people that the invites name.
 */
export const POOL_INVITES_MAX = POOL_INVITES_OPEN_MAX + POOL_MEMBERS_MAX;

const position = {
  ref: refSchema,
  /** The seq of the newest chain entry; the genesis has seq 0. */
  seq: uint(CHAIN_ENTRIES_MAX),
  /** The hash of the newest chain entry. */
  head: bytes(32),
  /** The latest log time in the chain. Expiry times are compared with this time. */
  timeMs: uint(),
  /** The total size of the chain's envelopes. */
  chainBytes: uint(),
};

export const deviceEntrySchema = map(
  {
    id: bytes(32),
    keys: deviceSchema,
    capability: capabilitySchema,
    expiry: uint(),
    addedSeq: uint(),
  },
  /**
   * `ended` names the chain entry that revoked the device, and who signed that entry. If the device signed itself out,
   * its records remain valid. If a passkey or paper key revoked it, its records are valid up to the point that
   * `pool.end` gives.
   */
  { ended: map({ seq: uint(), by: oneOf('device', 'passkey', 'recovery') }) },
);
/** A device of a user. Former devices stay in the user's list, because the chain entries that they signed remain valid. */
export type DeviceEntry = SchemaType<typeof deviceEntrySchema>;

const userStateFields = {
  ...position,
  handle: bytes(32),
  policy: oneOf(0, 1),
  /** The list of passkeys is empty only in a closed account. */
  credentials: array(credentialSchema, USER_PASSKEYS_MAX),
  devices: array(deviceEntrySchema, CHAIN_ENTRIES_MAX + 1, 1),
};
const userStateOptional = {
  /** The hash of the paper key's public key. */
  recovery: bytes(32),
  /**
   * The seq of the chain entry that set the paper key, which that key has signed. The field is absent if the genesis
   * set the key.
   */
  recoverySeq: uint(CHAIN_ENTRIES_MAX),
};
const userStateSchema = map(userStateFields, userStateOptional);
export type UserState = SchemaType<typeof userStateSchema>;

const membership = {
  user: refSchema,
  joinedSeq: uint(),
  /** The newest head of the member's own chain that an entry of the pool's chain cites. */
  userHead: headSchema,
};
export const memberEntrySchema = map(
  { ...membership, role: poolRoleSchema },
  /** The seq of the chain entry that made the member an owner. The field is absent if the member joined as an owner. */
  { ownerSeq: uint() },
);
export type MemberEntry = SchemaType<typeof memberEntrySchema>;

export const formerMemberSchema = map({ ...membership, endedSeq: uint() });
/** A membership that has ended. A user who has rejoined the pool may have several ended memberships. */
export type FormerMember = SchemaType<typeof formerMemberSchema>;

export const inviteEntrySchema = map(
  {
    hash: bytes(32),
    key: bytes(65),
    role: poolRoleSchema,
    usesLeft: uint(INVITE_USES_MAX),
    expiry: uint(),
  },
  /** The ids of the users whom the invite names and who have not used it yet. */
  { for: array(bytes(32), INVITE_USES_MAX) },
);
/** An invite that had not expired when the newest chain entry was added. Used invites stay in the list for up to a week. */
export type InviteEntry = SchemaType<typeof inviteEntrySchema>;

const poolStateFields = {
  ...position,
  /** The list is empty once the last member has left. */
  members: array(memberEntrySchema, POOL_MEMBERS_MAX),
  invites: array(inviteEntrySchema, POOL_INVITES_MAX),
};
/**
 * `former` is absent until somebody leaves the pool. Rows stored by 0.1.0 lack the field, and replaying that version's
 * entries must produce the same rows.
 */
const poolStateOptional = { former: array(formerMemberSchema, CHAIN_ENTRIES_MAX, 1) };
const poolStateSchema = map(poolStateFields, poolStateOptional);
export type PoolState = SchemaType<typeof poolStateSchema>;

const v = oneOf(1);
const userRowSchema = map({ v, ...userStateFields }, userStateOptional);
const poolRowSchema = map({ v, ...poolStateFields }, poolStateOptional);

export function encodeUserState(state: UserState): Bytes {
  return encodeCbor({ v: 1, ...state });
}

export function decodeUserState(row: Bytes): Result<UserState> {
  const decoded = decodeCbor(row, userRowSchema, STATE_ROW_BYTES_MAX);
  if (!decoded.ok) return decoded;
  const { v: _version, ...state } = decoded.value;
  return accept(state);
}

export function encodePoolState(state: PoolState): Bytes {
  return encodeCbor({ v: 1, ...state });
}

export function decodePoolState(row: Bytes): Result<PoolState> {
  const decoded = decodeCbor(row, poolRowSchema, STATE_ROW_BYTES_MAX);
  if (!decoded.ok) return decoded;
  const { v: _version, ...state } = decoded.value;
  return accept(state);
}
