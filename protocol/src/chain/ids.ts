// Ids of devices, users, pools and links. Nobody assigns them: each is a hash that everybody can compute.

import { type Bytes, toHex } from '../encoding/bytes.ts';
import { taggedHash } from '../encoding/hash.ts';
import type { Ref } from '../encoding/schema.ts';

/** Hash of the device's public signing key. */
export function deviceId(signPoint: Bytes): Bytes {
  return taggedHash('device', signPoint);
}

/** The userHandle that a passkey returns; derived from the key of the user's first device. */
export function userHandle(signPoint: Bytes, salt: Bytes): Bytes {
  return taggedHash('handle', signPoint, salt);
}

/** Id of a statement, and `prev` of the next one. Does not cover the signatures, which are malleable. */
export function chainEntryHash(chainEntry: Bytes): Bytes {
  return taggedHash('link', chainEntry);
}

/** The slot of an id: its first two bytes, big-endian. */
export function slotOf(bytes: Bytes): number {
  return ((bytes[0] ?? 0) << 8) | (bytes[1] ?? 0);
}

/**
 * By this id, 16 hex digits, operators and people speak about an account. It begins with the slot, so that nodes find
 * the account without a search.
 */
export function accountId([slot, id]: Ref): string {
  return slot.toString(16).padStart(4, '0') + toHex(id.subarray(0, 6));
}

/** The slot comes from the userHandle, the id is the link hash of the genesis. */
export function userRef(handle: Bytes, genesisHash: Bytes): Ref {
  return [slotOf(handle), genesisHash];
}

/** The id is the link hash of the genesis; the slot comes from the id. */
export function poolRef(genesisHash: Bytes): Ref {
  return [slotOf(genesisHash), genesisHash];
}
