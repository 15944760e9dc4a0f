// [WEL-8] Shares the secrets of a welcome with the person's other devices, so that they can decrypt what the first
// device found. The other devices do not get the invite link's key, because a thief could use that key to join.

import { array, type Bytes, bytes, equalBytes, map, oneOf, tuple, uint } from '@rockpool/protocol';
import type { OpenPool } from '../../pool/open-pool.ts';
import { SECRET_BYTES } from './forms.ts';
import { READERS_MAX, SECRETS_SHARED_MAX } from './limits.ts';

/** The secrets are kept in this section of the shared values. The section's keys are pool ids. */
const SECTION = 'welcome';
export const TAIL_BYTES = 8;

export type Secrets = readonly (readonly [tail: Bytes, secret: Bytes])[];

const schema = map({
  v: oneOf(1),
  invite: uint(),
  /** Each secret is paired with the last bytes of its encrypted form. */
  secrets: array(tuple(bytes(TAIL_BYTES), bytes(SECRET_BYTES)), SECRETS_SHARED_MAX),
  /** Lists the last bytes of the id of each device that has read the welcome. */
  readers: array(bytes(TAIL_BYTES), READERS_MAX),
});

export function sharedSecrets({ values, id, self }: OpenPool) {
  const value = values.shared.get(SECTION, id, schema);
  const isRead = value?.readers.some((it) => equalBytes(it, self.device.subarray(-TAIL_BYTES)));
  return value && { ...value, isRead };
}

/** Also records that this device has read the welcome. */
export function shareSecrets(openPool: OpenPool, invite: number, secrets: Secrets): Promise<void> {
  const before = sharedSecrets(openPool);
  const others = before?.invite === invite ? before.readers : [];
  const readers = [...others, openPool.self.device.slice(-TAIL_BYTES)].slice(-READERS_MAX);
  const value = { v: 1, invite, secrets: secrets.slice(-SECRETS_SHARED_MAX), readers };
  return openPool.values.shared.set(SECTION, openPool.id, value);
}

export async function forgetSecrets(openPool: OpenPool): Promise<void> {
  if (sharedSecrets(openPool)) await openPool.values.shared.set(SECTION, openPool.id, undefined);
}
