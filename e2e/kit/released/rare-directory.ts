// A restored directory with a pool's undelivered message, a settled fork, and an account that is pending, has tried a
// code, has ended an app pass and has a chain entry that was brought back.

import assert from 'node:assert/strict';
import type * as Chains from '@rockpool/protocol/testing';
import type * as Restored from '../../../server/test/directory/restored-cluster.ts';
import { load } from './kept-device.ts';

export async function restoredDirectory() {
  const { RestoredCluster, NOW }: typeof Restored = await load(
    'server/test/directory/restored-cluster',
  );
  const { createTestPerson, createTestPool }: typeof Chains = await load('protocol/testing/index');
  const restored = new RestoredCluster();
  const [anna, pending] = [createTestPerson({ nowMs: NOW }), createTestPerson({ nowMs: NOW })];
  const pool = createTestPool(anna, { nowMs: NOW });
  restored.loadUser(anna);
  restored.loadPool(pool, [anna]);
  for (const { envelope } of pending.links)
    restored.apply(pending.ref[0], {
      kind: 'putUserGenesis',
      envelope,
      admittedBy: { by: 'pool', pool: pool.ref },
    });
  restored.apply(pending.ref[0], {
    kind: 'tryMeeting',
    user: pending.ref,
    device: pending.device.id,
  });
  const pass = { device: pending.device.id, pass: new Uint8Array(32), expiry: NOW + 3_600_000 };
  restored.apply(pending.ref[0], { kind: 'endAppPass', user: pending.ref, ...pass });
  restored.startGracePeriod();
  for (const branch of [anna.fork(), anna, pending]) {
    branch.append(branch.deviceAdd({ nowMs: NOW }).envelope, NOW);
    assert.deepEqual(restored.offerUserChainEntries(branch, 0), ['ok']);
  }
  // A node has stopped between a piece of evidence and the lost chain entry that needs it.
  const piece = { ref: pool.ref, envelope: pool.invite(anna).envelope, evidence: anna.links };
  restored.apply(pool.ref[0], { kind: 'addEvidence', ...piece });
  restored.endGracePeriod();
  await restored.settle(anna.ref);
  assert.equal(await restored.settle(anna.ref, anna.head[1]), 'ok');
  return { timeMs: restored.timeMs, rows: restored.dump() };
}
