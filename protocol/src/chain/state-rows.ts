// The state of a user or pool after the newest link of its chain, and its encoding in the databases of servers and
// clients. A row is deterministic CBOR with a version; a row of an unknown version is refused.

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

/** Invites in a pool's state: open ones, and used ones for up to a week. They also name at most this many people. */
export const POOL_INVITES_MAX = POOL_INVITES_OPEN_MAX + POOL_MEMBERS_MAX;

const position = {
  ref: refSchema,
  /** Seq of the newest link; the genesis has 0. */
  seq: uint(CHAIN_ENTRIES_MAX),
  /** Link hash of the newest link. */
  head: bytes(32),
  /** Latest log time in the chain. Expiry is compared with it. */
  timeMs: uint(),
  /** Total size of all envelopes. */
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
   * The link that shut the device out, and who signed it. Records of a device that signed itself out remain valid; those
   * of a device that was shut out by a passkey or paper key end where `pool.end` says.
   */
  { ended: map({ seq: uint(), by: oneOf('device', 'passkey', 'recovery') }) },
);
/** A device of a user. Former devices stay in the list, because links that they signed before remain valid. */
export type DeviceEntry = SchemaType<typeof deviceEntrySchema>;

const userStateFields = {
  ...position,
  handle: bytes(32),
  policy: oneOf(0, 1),
  /** Empty only in a closed account. */
  credentials: array(credentialSchema, USER_PASSKEYS_MAX),
  devices: array(deviceEntrySchema, CHAIN_ENTRIES_MAX + 1, 1),
};
const userStateOptional = {
  /** Hash of the paper key. */
  recovery: bytes(32),
  /** Seq of the link that set the paper key, and that this key has signed. Absent if the genesis named it. */
  recoverySeq: uint(CHAIN_ENTRIES_MAX),
};
const userStateSchema = map(userStateFields, userStateOptional);
export type UserState = SchemaType<typeof userStateSchema>;

const membership = {
  user: refSchema,
  joinedSeq: uint(),
  /** Newest head of the member's own chain that a link of this pool cites. */
  userHead: headSchema,
};
export const memberEntrySchema = map(
  { ...membership, role: poolRoleSchema },
  /** Seq of the link that made the member an owner, if that was not the one with which the member joined. */
  { ownerSeq: uint() },
);
export type MemberEntry = SchemaType<typeof memberEntrySchema>;

export const formerMemberSchema = map({ ...membership, endedSeq: uint() });
/** A membership that has ended. Who joins again has several. */
export type FormerMember = SchemaType<typeof formerMemberSchema>;

export const inviteEntrySchema = map(
  {
    hash: bytes(32),
    key: bytes(65),
    role: poolRoleSchema,
    usesLeft: uint(INVITE_USES_MAX),
    expiry: uint(),
  },
  /** The ids of those whom the invite names and who have not used it. */
  { for: array(bytes(32), INVITE_USES_MAX) },
);
/** An invite that had not expired when the newest link was added. Used invites stay in the list for up to a week. */
export type InviteEntry = SchemaType<typeof inviteEntrySchema>;

const poolStateFields = {
  ...position,
  /** Empty once the last member has left. */
  members: array(memberEntrySchema, POOL_MEMBERS_MAX),
  invites: array(inviteEntrySchema, POOL_INVITES_MAX),
};
/** Absent as long as nobody has left, as in the rows that 0.1.0 stored, whose entries must replay alike. */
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
