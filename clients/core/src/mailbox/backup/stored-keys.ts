// [BKP-16] Saves and restores a backup's keys, so that a start need not read and verify their streams again.

import { type Bytes, decodeCbor, encodeCbor, fromHex, toHex, utf8 } from '@rockpool/protocol';
import { loadRetiredKeys } from '../../identity/retired-keys.ts';
import { Cipher } from '../cipher.ts';
import { decoded, statementSchema, storedKeysSchema } from '../forms.ts';
import { idOf } from '../key-reader.ts';
import { UNLISTED } from '../namespace.ts';
import type { Components } from './components.ts';

const STORED_INFO = utf8('rockpool/stored-keys/v1');

/**
 * Serialises the verified keys, and for which devices each is wrapped. The result is encrypted to this device, because
 * otherwise somebody who copies the device's store once could also decrypt what is added to the backup later.
 */
export async function encodeKeys({ keys: reader, openPool }: Components): Promise<Bytes> {
  const { deps, members, deviceId } = openPool;
  const point = members.device(deviceId)?.ecdh;
  const read = [...reader.wrappedKeys].filter(([, { version }]) => version !== UNLISTED);
  const byKey = Map.groupBy(read, ([, { key }]) => key);
  const bytesOf = (all: Set<string>) => [...all].flatMap((it) => fromHex(it) ?? []);
  const all = [...reader.byId].flatMap(([id, { encoded: statement, sig, links, secret }]) => {
    const streams = (byKey.get(id) ?? []).map(
      ([stream, { version, devices }]) => [stream, version, bytesOf(devices)] as const,
    );
    return sig ? { statement, sig, links: bytesOf(links), streams, ...(secret && { secret }) } : [];
  });
  return point
    ? deps.platform.crypto.encrypt(point, encodeCbor(all), STORED_INFO)
    : new Uint8Array(0);
}

/** Loads the stored keys that the namespace still lists. Call this before the first `keys.read()`. */
export async function restoreKeys(
  { keys: reader, namespace, openPool }: Components,
  encrypted: Bytes | undefined,
): Promise<void> {
  if (!encrypted?.length) return;
  const { keys, store } = openPool.deps.platform;
  const open = async (holder?: { keys: string }) =>
    holder && keys.open(holder.keys, encrypted, STORED_INFO);
  const bytes = (await open(openPool.self)) ?? (await open(await loadRetiredKeys(store)));
  const all = bytes && decodeCbor(bytes, storedKeysSchema, bytes.length);
  for (const { statement: encoded, sig, links, secret, streams } of all?.ok ? all.value : []) {
    const [id, statement] = [idOf(encoded), decoded(encoded, statementSchema)];
    const listed = streams.filter(([stream]) => namespace.streams.has(stream));
    if (statement === undefined || listed.length === 0) continue;
    reader.byId.set(toHex(id), {
      ...{ id, statement, encoded, sig, untried: new Map(), links: new Set(links.map(toHex)) },
      ...(secret && { secret, cipher: new Cipher(openPool.deps.platform, id, secret) }),
    });
    for (const [stream, version, devices] of listed)
      reader.wrappedKeys.set(stream, {
        version,
        key: toHex(id),
        devices: new Set(devices.map(toHex)),
      });
  }
}
