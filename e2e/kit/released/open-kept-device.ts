// Opens a device that a sample has kept.

import { reopen, TestWorld } from '@rockpool/client-core/testing';
import * as rare from './rare-forms.ts';

const bytes = (hex = '') => new Uint8Array(Buffer.from(hex, 'hex'));

/** The cluster and the time at which the device was kept. */
export function worldOf({ realm, id, nowMs, users, pools }: rare.KeptDevice['cluster']): TestWorld {
  const world = new TestWorld();
  const { cluster, time } = world;
  Object.assign(cluster, { realm: bytes(realm), id: bytes(id), claimed: true });
  for (const chainEntry of [...users, ...pools]) {
    time.jump(chainEntry.time - time.nowMs());
    const added = cluster[users.includes(chainEntry) ? 'appendUser' : 'appendPool'](
      bytes(chainEntry.envelope),
    );
    if (!added.ok) throw new Error(added.code);
  }
  time.jump(nowMs - time.nowMs());
  return world;
}

export async function open(kept: rare.KeptDevice, world = worldOf(kept.cluster)) {
  const poolsSleep = Object.keys(kept.rows).some((key) => key.startsWith('asleep/'));
  const device = Object.assign(world.device(), { kind: kept.kind, poolsSleep });
  await device.store.write(Object.entries(kept.rows).map(([key, row]) => [key, bytes(row)]));
  for (const [name, blob] of Object.entries(kept.blobs))
    await device.blobs.write(name, 0, bytes(blob));
  for (const name of kept.linked) await device.blobs.link(name, { content: rare.ORIGINAL });
  for (const [name, jwk] of Object.entries(kept.keys)) {
    const signs = name.endsWith(':sign');
    const curve = { name: signs ? 'ECDSA' : 'ECDH', namedCurve: 'P-256' };
    const { d: _, ...point } = jwk;
    await device.keys.put(name, {
      privateKey: await crypto.subtle.importKey('jwk', jwk, curve, false, [
        signs ? 'sign' : 'deriveBits',
      ]),
      publicKey: await crypto.subtle.importKey('jwk', point, curve, true, []),
    });
  }
  const client = await reopen(device);
  await world.time.pass(60_000);
  return Object.assign(client, { device });
}

export function openAlone(kept: rare.KeptDevice) {
  const world = worldOf(kept.cluster);
  world.cluster.stopAll();
  return open(kept, world);
}
