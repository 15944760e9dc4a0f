// Converts the id in a `Ref`, which identifies a user or a pool, to hex.

import { type Bytes, type Ref, toHex } from '@rockpool/protocol';

const ids = new WeakMap<Bytes, string>();

/**
 * Returns the id in hex. The string is cached, because loops over all devices ask for the same ids, and a Map must hash
 * each new string.
 */
export function idOf([, id]: Ref): string {
  let hex = ids.get(id);
  if (hex === undefined) {
    hex = toHex(id);
    ids.set(id, hex);
  }
  return hex;
}
