// Defines the events that the state machine emits on every node, once reads on that node see the writes. The events
// make the signaling hub notify clients and close sockets, and start the delivery of outbox messages.

import {
  bytes,
  decodeCbor,
  encodeCbor,
  headSchema,
  map,
  oneOf,
  type Result,
  refSchema,
  type SchemaType,
  union,
} from '@rockpool/protocol';
import type { Bytes } from './ports.ts';

const v = oneOf(1);
const EVENT_BYTES_MAX = 1024;

const eventSchema = union('event', {
  /** An entry was added to the user's chain. Seq 0 means a new account. */
  userChanged: map({ v, event: oneOf('userChanged'), user: refSchema, head: headSchema }),
  /** A device of the user tried the pairing code of a new device. */
  userMeets: map({ v, event: oneOf('userMeets'), user: refSchema, device: bytes(32) }),
  /** The account was deleted because it never joined a pool. Its sockets must be closed. */
  userDropped: map({ v, event: oneOf('userDropped'), user: refSchema }),
  /** The operator suspended the account. Its sockets must be closed. */
  accountSuspended: map({ v, event: oneOf('accountSuspended'), user: refSchema }),
  /** A device of the user revoked the pass that it had issued to an app. */
  appPassEnded: map({ v, event: oneOf('appPassEnded'), user: refSchema }),
  /** The operator changed who may create an account, or the limits for each account. */
  accountSettingsChanged: map({ v, event: oneOf('accountSettingsChanged') }),
  /** An entry was added to the pool's chain. `joined` is the user whom the entry made a member, if any. */
  poolChanged: map(
    { v, event: oneOf('poolChanged'), pool: refSchema, head: headSchema },
    { joined: refSchema },
  ),
  /** A pool was added to the user's list, on the user's shard. */
  memberJoined: map({ v, event: oneOf('memberJoined'), user: refSchema, pool: refSchema }),
  /** After a restore, a client submitted an entry that revokes a signer or adds a member. It is not appended yet. */
  authorityCollected: map({
    v,
    event: oneOf('authorityCollected'),
    chain: oneOf('user', 'pool'),
    ref: refSchema,
  }),
  /** A message was added to this shard's outbox. */
  outboxAdded: map({ v, event: oneOf('outboxAdded'), id: bytes(32) }),
  /** The grace period of this group was opened, started or ended early. */
  graceChanged: map({ v, event: oneOf('graceChanged') }),
  adminsChanged: map({ v, event: oneOf('adminsChanged') }),
  pushKeyChanged: map({ v, event: oneOf('pushKeyChanged') }),
  /** The first-admin link was used. */
  adminClaimed: map({ v, event: oneOf('adminClaimed'), user: refSchema }),
});
export type DirectoryEvent = SchemaType<typeof eventSchema>;

type Unversioned<E> = E extends DirectoryEvent ? Omit<E, 'v'> : never;

export function encodeEvent(event: Unversioned<DirectoryEvent>): Bytes {
  return encodeCbor({ v: 1, ...event });
}

/** Returns a refusal for a malformed event, and never throws. */
export function decodeEvent(event: Bytes): Result<DirectoryEvent> {
  return decodeCbor(event, eventSchema, EVENT_BYTES_MAX);
}
