// Removed means removed: under every id that a device has had, by its invites, and through members who have no server.

import { encodeCbor, fromHex } from '@rockpool/protocol';
import t from 'tap';
import { changeAccount, remainingPasskeyIds } from '../../src/features/account/change-account.ts';
import { revokeKeys } from '../../src/identity/sign-out.ts';
import { ownAuthor, signStatement } from '../../src/identity/submit-chain-entry.ts';
import { join, say, threeInAPool, userOf } from '../../testing/conversation.ts';
import {
  fileOf,
  furtherDevice,
  reopen,
  stopAll,
  type TestClient,
  type TestDevice,
  twoInAPool,
} from '../../testing/index.ts';

const DAY_MS = 24 * 3600 * 1000;
const idOf = (client: TestClient) => client.view.me?.deviceId ?? '';

/** The owner `a` has a laptop that renewed its keys on day 61, and a backup of that laptop from day 1. */
async function afterRenewal() {
  const { world, placeA, placeB, a, b } = await twoInAPool();
  const { place, client } = await furtherDevice(placeA, 'desktop');
  await client.until('it has the pool', () => client.connectedDevices === 2);
  const firstId = idOf(client);
  await stopAll(a, b, client);
  const backup = place.copy();
  world.cluster.accountsClusterVersion = 3;
  world.time.jump(61 * DAY_MS);
  const [owner, member, laptop] = [await reopen(placeA), await reopen(placeB), await reopen(place)];
  await world.time.pass(30_000);
  t.not(idOf(laptop), firstId, 'the laptop has new keys');
  return { world, owner, member, laptop, backup, placeB };
}

/** Shuts out one id alone, as release b3f8dd52 did. */
function shutOutNewestId(client: TestClient, deviceId: string) {
  const change = { devices: [fromHex(deviceId)!] };
  return client.succeeds(
    changeAccount(client.engine, (it) => ({ change, signers: remainingPasskeyIds(it) })),
  );
}

async function restoreAndListen(backup: TestDevice, writer: TestClient) {
  await say(writer, 'after the removal');
  const restored = await reopen(backup);
  await writer.world.time.pass(60_000);
  return restored;
}

t.test('[USR-23] a removed device does not come back with its former keys', async (t) => {
  const { owner, member, laptop, backup } = await afterRenewal();
  await owner.succeeds(owner.rockpool.shutOutDevice(idOf(laptop)));
  await laptop.stop();
  const restored = await restoreAndListen(backup, member);
  t.same(restored.texts, []);
  t.equal(restored.view.server.isDeviceUnknown, true, 'nodes refuse it');
  t.equal(owner.view.me?.devices.length, 1);
  t.equal(owner.view.me?.leftOpen, undefined);
  await stopAll(owner, member, restored);
});

t.test('new keys do not change the day on which a device was added', async (t) => {
  const { world, owner, member, laptop } = await afterRenewal();
  const ageOf = ({ addedMs }: { addedMs: number }) => (world.time.nowMs() - addedMs) / DAY_MS;
  t.same(owner.view.me?.devices.map(ageOf).map(Math.floor), [61, 61]);
  await stopAll(owner, member, laptop);
});

t.test('signing out ends the former keys too', async (t) => {
  const { owner, member, laptop, backup } = await afterRenewal();
  await laptop.succeeds(laptop.rockpool.signOut());
  await laptop.stop();
  const restored = await restoreAndListen(backup, member);
  t.same(restored.texts, []);
  t.equal(restored.view.server.isDeviceUnknown, true);
  await stopAll(owner, member, restored);
});

for (const how of ['removal', 'sign-out'] as const) {
  t.test(
    `keys that an earlier ${how} left valid get nothing, and one prompt ends them`,
    async (t) => {
      const { world, owner, member, laptop, backup } = await afterRenewal();
      if (how === 'removal') await shutOutNewestId(owner, idOf(laptop));
      else await world.time.settled(revokeKeys(laptop.engine, laptop.engine.account()!));
      await laptop.stop();
      await world.time.pass(2_000);
      t.same(owner.view.me?.leftOpen, { deviceIds: [] });
      const restored = await restoreAndListen(backup, member);
      t.same(restored.texts, [], 'although nodes accept it, and it has renewed itself');
      t.equal(restored.view.me?.isRemoved, true);
      t.same(owner.view.me?.leftOpen, { deviceIds: [idOf(restored)] });
      await owner.succeeds(owner.rockpool.completeRemovals());
      await world.time.pass(10_000);
      t.equal(owner.view.me?.leftOpen, undefined);
      t.equal(owner.view.me?.devices.length, 1);
      t.equal(restored.view.server.isDeviceUnknown, true);
      await stopAll(owner, member, restored);
    },
  );
}

t.test('a device that has renewed its keys since the list was shown is removed too', async (t) => {
  const { owner, member, laptop } = await afterRenewal();
  const [formerId] = laptop.view.me?.devices[0]?.formerIds ?? [];
  await owner.succeeds(owner.rockpool.shutOutDevice(formerId ?? ''));
  await laptop.until('it is refused', () => laptop.view.server.isDeviceUnknown === true);
  t.equal(owner.view.me?.devices.length, 1);
  await stopAll(owner, member, laptop);
});

t.test(
  '[POOL-11] the invite of a lost device ends at once, also without the history',
  async (t) => {
    const { world, placeA, placeB, a, b } = await twoInAPool();
    await say(a, 'before');
    const [fragment, lostId] = [await a.inviteFragment(), idOf(a)];
    await stopAll(a, b);
    const { client: fresh } = await furtherDevice(placeA);
    await fresh.succeeds(fresh.rockpool.shutOutDevice(lostId));
    t.same(fresh.pool.invites, [], 'when the action is done');
    const finder = world.device().open(fragment);
    await finder.until('the page says so', () => finder.view.arrival.kind === 'broken');
    t.equal(fresh.openPool.chainEnds.names(lostId), false, 'no end without logs');
    await fresh.inviteFragment();
    await world.time.pass(10_000);
    t.equal(fresh.pool.invites.length, 1, 'a later invite stays');

    const member = await reopen(placeB);
    await fresh.until('the logs end', () => fresh.openPool.chainEnds.names(lostId));
    t.same([fresh.texts, member.texts], [['before'], ['before']]);
    await stopAll(fresh, member, finder);
  },
);

t.test(
  '[POOL-11] only a device that is shut out after its person became an owner ends a link',
  async (t) => {
    const { world, placeB, a, b } = await twoInAPool();
    const losePhone = async () => {
      const { client: phone } = await furtherDevice(placeB);
      const id = idOf(phone);
      await phone.stop();
      await world.time.pass(5_000);
      await b.succeeds(b.rockpool.shutOutDevice(id));
      await world.time.pass(10_000);
    };
    await a.succeeds(a.rockpool.invite(a.pool.id, 100));
    await losePhone();
    await a.succeeds(a.rockpool.setRole(a.pool.id, userOf(b), 'owner'));
    await world.time.pass(60_000);
    t.equal(a.pool.invites.length, 1);
    await losePhone();
    t.same(a.pool.invites, []);
    await stopAll(a, b);
  },
);

t.test('another owner ends the invites that an earlier removal has left open', async (t) => {
  const { world, placeA, placeB, a, b } = await twoInAPool();
  await a.succeeds(a.rockpool.setRole(a.pool.id, userOf(b), 'owner'));
  await a.inviteFragment();
  const lostId = idOf(a);
  await stopAll(a, b);
  const { client: fresh } = await furtherDevice(placeA);
  t.capture(fresh.engine.signedIn!.followUp, 'run', async () => {});
  await shutOutNewestId(fresh, lostId);
  await world.time.pass(10_000);
  t.equal(fresh.pool.invites.length, 1);
  await fresh.stop();
  const owner = await reopen(placeB);
  await world.time.pass(10_000);
  t.same(owner.pool.invites, []);
  await owner.stop();
});

t.test('[CLI-20] a member without a server passes nothing to one who was removed', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  for (const client of [b, c]) world.cluster.keepOut(client.tab);
  await world.time.pass(5_000);
  await a.succeeds(a.rockpool.endMembership(a.pool.id, userOf(c)));
  await a.sendText('after the removal');
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('new.txt', new Uint8Array(9))));
  await world.time.pass(60_000);
  t.same([b.texts, c.texts, c.files], [['after the removal'], [], []]);
  t.equal(b.openPool.members.all().size, 3, 'the link is not in the stored chain');
  await b.sendText('for those who are left');
  t.same(
    [b.pool.members.length, b.pool.delivery?.map(({ id }) => id)],
    [2, [userOf(a)]],
    'the removed member is not listed, and nothing waits for them',
  );
  t.equal(b.pool.alarm?.level === 'stop', false);
  const whispered = b.rockpool.sendText(b.pool.id, 'psst', { whisperTo: userOf(c) });
  t.equal(await b.failureOf(whispered), 'WHISPER_NO_RECIPIENT');
  world.cluster.letThrough(b.tab);
  await b.until('a node shows it', () => b.openPool.members.all().size === 2);
  t.equal(b.pool.members.length, 2);
  await stopAll(a, b, c);
});

t.test('the same holds for a device that was shut out, and after a restart', async (t) => {
  const { world, placeA, placeB, a, b } = await twoInAPool();
  const { client: lost } = await furtherDevice(placeA);
  await b.until('all are connected', () => b.connectedDevices === 2 && lost.connectedDevices === 2);
  for (const client of [b, lost]) world.cluster.keepOut(client.tab);
  await a.succeeds(a.rockpool.shutOutDevice(idOf(lost)));
  await a.sendText('after the removal');
  await world.time.pass(60_000);
  t.same([b.texts, lost.texts], [['after the removal'], []]);
  await stopAll(a, b);
  world.cluster.stopAll();
  const again = await reopen(placeB);
  t.equal(again.openPool.device(idOf(lost)), undefined);
  await stopAll(again, lost);
});

/** Hands all neighbours a removal that no node has seen. */
async function passOnRemoval(signer: TestClient, of: TestClient, to: TestClient) {
  const { ref: pool, head } = signer.openPool;
  const place = { v: 1, pool, seq: head[0] + 1, prev: head[1], time: 0 };
  const change = { v: 2, kind: 'pool.end', user: of.engine.account()!.user, logs: [] };
  const chainEntry = encodeCbor({ ...place, author: ownAuthor(signer.engine), ...change });
  const envelope = await signer.world.time.settled(signStatement(signer.engine, chainEntry));
  const connection = signer.engine.mesh.connections().find(({ device }) => device === idOf(to));
  t.ok(connection?.send({ type: 'removal', envelope }));
  await signer.world.time.pass(10_000);
}

t.test('a removal by somebody who may not remove suspends nobody', async (t) => {
  const { a, b, c } = await threeInAPool();
  await passOnRemoval(b, a, c);
  t.ok(c.openPool.device(idOf(a)));
  await say(a, 'still here');
  t.same(c.texts, ['still here']);
  await stopAll(a, b, c);
});

t.test('a removal that was never committed ends when a node shows its place', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  await passOnRemoval(a, b, c);
  t.equal(c.openPool.device(idOf(b)), undefined);
  const d = await join(a, world.device());
  await c.until('it counts again', () => c.openPool.device(idOf(b)) !== undefined);
  t.equal(c.pool.alarm, undefined, 'it proves no second history');
  await stopAll(a, b, c, d);
});

t.test('a device that was away learns which devices the members have now', async (t) => {
  const { world, placeA, placeB, a, b } = await twoInAPool();
  const lostId = idOf(b);
  await stopAll(a, b);
  const { client: fresh } = await furtherDevice(placeB);
  await fresh.succeeds(fresh.rockpool.shutOutDevice(lostId));
  await fresh.stop();
  const again = await reopen(placeA);
  await world.time.pass(5_000);
  const devices = again.pool.members.find(({ isMe }) => !isMe)?.devices ?? [];
  t.same(
    devices.map(({ deviceId }) => deviceId),
    [idOf(fresh)],
  );
  await again.stop();
});

t.test(
  'a removed device is dropped also while its person has a file that is awaited',
  async (t) => {
    const { world, placeB, a, b } = await twoInAPool();
    const { client: laptop } = await furtherDevice(placeB);
    const { client: phone } = await furtherDevice(placeB);
    await laptop.until('it has the pool', () => laptop.connectedDevices === 3);
    await a.stop();
    const file = fileOf('plan.pdf', new Uint8Array(99));
    world.peers.tamper = (label, frame) => (label === 'bulk' ? undefined : frame);
    await b.succeeds(b.rockpool.offerFile(b.pool.id, file, { whisperTo: userOf(a) }));
    await world.time.pass(2_000);
    // The servers have not noticed yet that it is gone, and go on listing it.
    world.cluster.tamper = (frame) => (frame.type === 'onlineChanged' ? undefined : frame);
    world.cluster.keepOut(phone.tab);
    await laptop.succeeds(laptop.rockpool.shutOutDevice(idOf(phone)));
    await say(laptop, 'after the removal');
    t.same([b.texts, phone.texts], [['after the removal'], []]);
    await stopAll(b, laptop, phone);
  },
);
