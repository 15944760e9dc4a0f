// The values of the directory's rows, as versioned CBOR. Only apply writes rows, so an invalid one means damage or a bug. It stops the
// node, because replicas could differ otherwise.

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
  refShape,
  type Shape,
  type ShapeType,
  STATE_ROW_BYTES_MAX,
  type StoredChainEntry,
  storedChainEntryShape,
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

const userPoolsShape = map({ v, pools: array(refShape, USER_POOLS_MAX) });

const pendingAccountShape = map({ v, since: uint(), pool: refShape });
export type PendingAccountRow = Unversioned<ShapeType<typeof pendingAccountShape>>;

const pairingTriesShape = map({ v, since: uint(), count: uint(PAIRING_TRIES_MAX) });
export type PairingTriesRow = Unversioned<ShapeType<typeof pairingTriesShape>>;

/** A message to the user's shard, which becomes the command of the same name. */
const outboxShape = union('kind', {
  memberJoined: map(
    { v, kind: oneOf('memberJoined'), user: refShape, pool: refShape },
    { seq: uint() },
  ),
  memberLeft: map({ v, kind: oneOf('memberLeft'), user: refShape, pool: refShape, seq: uint() }),
});
export type OutboxRow = Unversioned<ShapeType<typeof outboxShape>>;

/** Changes of memberships that a user's shard remembers. */
export const MEMBERSHIP_CHANGES_MAX = 128;
/** [pool, seq of the newest link that ended or renewed the user's membership]. */
const membershipChangeShape = tuple(refShape, uint());
export type MembershipChange = ShapeType<typeof membershipChangeShape>;
const membershipChangesShape = map({
  v,
  changes: array(membershipChangeShape, MEMBERSHIP_CHANGES_MAX),
});

const firstAdminShape = map({ v, tokenHash: bytes(32), expiry: uint() }, { claimed: refShape });
export type FirstAdminRow = Unversioned<ShapeType<typeof firstAdminShape>>;

const adminsShape = map({ v, users: array(refShape, ADMINS_MAX) });

const handleShape = map({ v, id: bytes(32) });
const paperKeyShape = map({ v, user: refShape });

export type Unversioned<T> = T extends unknown ? Omit<T, 'v'> : never;

export function versioned<T extends { readonly v: 1 }>(shape: Shape<T>): RowCodec<Unversioned<T>> {
  return codec(
    (value) => encodeCbor({ v: 1, ...value }),
    (row) => decodeCbor(row, shape, STATE_ROW_BYTES_MAX) as Result<Unversioned<T>>,
  );
}

export const userStateRow: RowCodec<UserState> = withRecentRows(
  codec(encodeUserState, decodeUserState),
);
export const poolStateRow: RowCodec<PoolState> = withRecentRows(
  codec(encodePoolState, decodePoolState),
);
export const chainEntryRow: RowCodec<StoredChainEntry> = codec(encodeCbor, (row) =>
  decodeCbor(row, storedChainEntryShape, STATE_ROW_BYTES_MAX),
);
export const userPoolsRow = versioned(userPoolsShape);
export const pendingAccountRow = versioned(pendingAccountShape);
export const pairingTriesRow = versioned(pairingTriesShape);
export const outboxRow = versioned(outboxShape);
export const membershipChangesRow = versioned(membershipChangesShape);
export const firstAdminRow = versioned(firstAdminShape);
export const adminsRow = versioned(adminsShape);
export const handleRow = versioned(handleShape);
export const paperKeyRow = versioned(paperKeyShape);
