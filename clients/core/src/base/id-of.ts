import { type Bytes, type Ref, toHex } from '@rockpool/protocol';

const ids = new WeakMap<Bytes, string>();

/** The id in hex. It is kept, because loops over all devices ask for the same ones, and a map must hash each new string. */
export function idOf([, id]: Ref): string {
  let hex = ids.get(id);
  if (hex === undefined) {
    hex = toHex(id);
    ids.set(id, hex);
  }
  return hex;
}
