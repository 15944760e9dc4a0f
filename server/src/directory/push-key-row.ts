// The cluster's secret for Web Push, sealed to each node's key, so that neither the log nor a backup has it.

import { array, bytes, bytesUpTo, map, oneOf, type SchemaType, uint } from '@rockpool/protocol';
import { versioned } from './rows.ts';

const NODES_MAX = 64;

export const pushKeyFields = {
  /** Counts the changes of the row. */
  version: uint(),
  /** SHA-256 of the secret. */
  hash: bytes(32),
  /** A node without `sealed` asks the others for the secret. `point` is its public key. */
  nodes: array(map({ id: bytes(16), point: bytes(65) }, { sealed: bytesUpTo(256, 1) }), NODES_MAX),
};
const pushKeySchema = map({ v: oneOf(1), ...pushKeyFields });
export type PushKeyRow = Omit<SchemaType<typeof pushKeySchema>, 'v'>;
export const pushKeyRow = versioned(pushKeySchema);

/** Private P-256 keys. The secret cannot be found from them, so whoever has a backup still makes no tickets for the mailbox. */
export const restoredPushKeysRow = versioned(
  map({ v: oneOf(1), vapid: bytes(32), seal: bytes(32) }),
);
