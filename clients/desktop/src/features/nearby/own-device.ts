// Proves that this agent is a device of its person, and checks that of others. Neither needs a server.

import { loadAccount, type Platform, type Rockpool } from '@rockpool/client-core';
import { concatBytes, deviceId, fromHex, signInput, toHex } from '@rockpool/protocol';
import type { OwnDevice } from './greeting.ts';

const POINT_BYTES = 65;

export function ownDevice({ store, keys, crypto, clock }: Platform, rockpool: Rockpool): OwnDevice {
  const inputOf = (challenge: string) =>
    signInput('nearby', fromHex(challenge) ?? new Uint8Array(0));
  return {
    async prove(challenge) {
      const name = (await loadAccount(store))?.keys ?? '';
      const own = await keys.load(name);
      return own ? toHex(concatBytes(own.sign, await keys.sign(name, inputOf(challenge)))) : '';
    },
    async check(challenge, proof) {
      const bytes = fromHex(proof) ?? new Uint8Array(0);
      const [point, signature] = [bytes.subarray(0, POINT_BYTES), bytes.subarray(POINT_BYTES)];
      const id = toHex(deviceId(point));
      const device = rockpool.view().me?.devices.find((it) => it.deviceId === id);
      if (device === undefined || device.isTemporary || device.expiryMs < clock.nowMs())
        return null;
      const isValid = await crypto
        .verifyP256(point, inputOf(challenge), signature)
        .catch(() => false);
      return isValid ? (device.name ?? 'your device') : null;
    },
  };
}
