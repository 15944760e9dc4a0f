// Encodes the values of the directory's rows as versioned CBOR. Only the state machine writes rows, so an invalid row
// means damage or a bug. An invalid row stops the node, because replicas could otherwise differ.

import {
  array,
  bytes,
  decodeCbor,
  decodePoolState,
  decodeUserState,
  encodeCbor,
  encodePoolState,
  encodeUserState,
  map,
  oneOf,
  PAIRING_TRIES_MAX,
  type PoolState,
  type Result,
  refSchema,
  type Schema,
  type SchemaType,
  STATE_ROW_BYTES_MAX,
  type StoredChainEntry,
  storedChainEntrySchema,
  tuple,
  USER_POOLS_MAX,
  type UserState,
  uint,
  union,
} from '@rockpool/protocol';
import { withRecentRows } from './recent-rows.ts';
import { codec, type RowCodec } from './row-codec.ts';

const v = oneOf(1);

export const ADMINS_MAX = 64;

const userPoolsSchema = map({ v, pools: array(refSchema, USER_POOLS_MAX) });

const pendingAccountSchema = map({ v, since: uint(), pool: refSchema });
export type PendingAccountRow = Unversioned<SchemaType<typeof pendingAccountSchema>>;

const pairingTriesSchema = map({ v, since: uint(), count: uint(PAIRING_TRIES_MAX) });
export type PairingTriesRow = Unversioned<SchemaType<typeof pairingTriesSchema>>;

/** An outbox row is a message to the user's shard, and becomes the command of the same name. */
const outboxSchema = union('kind', {
  memberJoined: map(
    { v, kind: oneOf('memberJoined'), user: refSchema, pool: refSchema },
    { seq: uint() },
  ),
  memberLeft: map({ v, kind: oneOf('memberLeft'), user: refSchema, pool: refSchema, seq: uint() }),
});
export type OutboxRow = Unversioned<SchemaType<typeof outboxSchema>>;

/** A user's shard remembers this many changes of the user's memberships. */
export const MEMBERSHIP_CHANGES_MAX = 128;
/** A change is [pool, seq of the newest chain entry that ended or renewed the user's membership]. */
const membershipChangeSchema = tuple(refSchema, uint());
export type MembershipChange = SchemaType<typeof membershipChangeSchema>;
const membershipChangesSchema = map({
  v,
  changes: array(membershipChangeSchema, MEMBERSHIP_CHANGES_MAX),
});

const firstAdminSchema = map({ v, tokenHash: bytes(32), expiry: uint() }, { claimed: refSchema });
export type FirstAdminRow = Unversioned<SchemaType<typeof firstAdminSchema>>;

const adminsSchema = map({ v, users: array(refSchema, ADMINS_MAX) });

const handleSchema = map({ v, id: bytes(32) });
const paperKeySchema = map({ v, user: refSchema });

export type Unversioned<T> = T extends unknown ? Omit<T, 'v'> : never;

export function versioned<T extends { readonly v: 1 }>(
  schema: Schema<T>,
): RowCodec<Unversioned<T>> {
  return codec(
    (value) => encodeCbor({ v: 1, ...value }),
    (row) => decodeCbor(row, schema, STATE_ROW_BYTES_MAX) as Result<Unversioned<T>>,
  );
}

export const userStateRow: RowCodec<UserState> = withRecentRows(
  codec(encodeUserState, decodeUserState),
);
export const poolStateRow: RowCodec<PoolState> = withRecentRows(
  codec(encodePoolState, decodePoolState),
);
export const chainEntryRow: RowCodec<StoredChainEntry> = codec(encodeCbor, (row) =>
  decodeCbor(row, storedChainEntrySchema, STATE_ROW_BYTES_MAX),
);
export const userPoolsRow = versioned(userPoolsSchema);
export const pendingAccountRow = versioned(pendingAccountSchema);
export const pairingTriesRow = versioned(pairingTriesSchema);
export const outboxRow = versioned(outboxSchema);
export const membershipChangesRow = versioned(membershipChangesSchema);
export const firstAdminRow = versioned(firstAdminSchema);
export const adminsRow = versioned(adminsSchema);
export const handleRow = versioned(handleSchema);
export const paperKeyRow = versioned(paperKeySchema);
