// Defines the row with the cluster's secret for Web Push. The secret is encrypted for each node's key, so that neither
// the Raft log nor a backup reveals it.

import { array, bytes, bytesUpTo, map, oneOf, type SchemaType, uint } from '@rockpool/protocol';
import { versioned } from './rows.ts';

const NODES_MAX = 64;

export const pushKeyFields = {
  /** The version grows with each change of the row. */
  version: uint(),
  /** The SHA-256 of the secret. */
  hash: bytes(32),
  /**
   * `point` is the node's public key, and `sealed` is the secret encrypted for that key. A node without `sealed` asks
   * the other nodes for the secret.
   */
  nodes: array(map({ id: bytes(16), point: bytes(65) }, { sealed: bytesUpTo(256, 1) }), NODES_MAX),
};
const pushKeySchema = map({ v: oneOf(1), ...pushKeyFields });
export type PushKeyRow = Omit<SchemaType<typeof pushKeySchema>, 'v'>;
export const pushKeyRow = versioned(pushKeySchema);

/**
 * The row has the private P-256 keys for pushes. The cluster's push secret cannot be derived from these keys, so
 * whoever has a backup still cannot create mailbox tickets.
 */
export const restoredPushKeysRow = versioned(
  map({ v: oneOf(1), vapid: bytes(32), seal: bytes(32) }),
);
