// Computes the ids of devices, users, pools and chain entries. Nobody assigns ids: every id is a hash that anybody can
// compute.

import { type Bytes, toHex } from '../encoding/bytes.ts';
import { taggedHash } from '../encoding/hash.ts';
import type { Ref } from '../encoding/schema.ts';

/** A device's id is the hash of its public signing key. */
export function deviceId(signPoint: Bytes): Bytes {
  return taggedHash('device', signPoint);
}

/** Derives the userHandle that a passkey returns from the key of the user's first device. */
export function userHandle(signPoint: Bytes, salt: Bytes): Bytes {
  return taggedHash('handle', signPoint, salt);
}

/**
 * Returns a statement's id, which is also the `prev` of the next statement. The hash does not cover the signatures,
 * which are malleable.
 */
export function chainEntryHash(chainEntry: Bytes): Bytes {
  return taggedHash('link', chainEntry);
}

/** An id's slot is its first two bytes, big-endian. */
export function slotOf(bytes: Bytes): number {
  return ((bytes[0] ?? 0) << 8) | (bytes[1] ?? 0);
}

/**
 * Returns the short id, 16 hex digits, by which operators and users refer to an account. The id begins with the slot,
 * so that nodes find the account without a search.
 */
export function accountId([slot, id]: Ref): string {
  return slot.toString(16).padStart(4, '0') + toHex(id.subarray(0, 6));
}

/** A user's slot comes from the userHandle, and the user's id is the hash of the genesis entry. */
export function userRef(handle: Bytes, genesisHash: Bytes): Ref {
  return [slotOf(handle), genesisHash];
}

/** A pool's id is the hash of the genesis entry, and its slot comes from that id. */
export function poolRef(genesisHash: Bytes): Ref {
  return [slotOf(genesisHash), genesisHash];
}
