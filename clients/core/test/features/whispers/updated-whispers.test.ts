// Whispers in the rows that releases up to 0.3.0 stored.

import { decodeCbor, encodeCbor, map, uint } from '@rockpool/protocol';
import t from 'tap';
import { deliveryStatus, isStoreBefore040 } from '../../../src/index.ts';
import { messageAt, say, userOf } from '../../../testing/conversation.ts';
import { withoutDefaults } from '../../../testing/defaults.ts';
import {
  reopen,
  stopAll,
  type TestClient,
  type TestDevice,
  TestWorld,
} from '../../../testing/index.ts';

withoutDefaults(t);

/** The version with which 0.3.0 indexed second logs. */
const INDEX_OF_030 = 26_581_013;

async function indexAs030({ store }: TestDevice): Promise<void> {
  const rows = (await store.list('indexed2/')).map(([key, row]) => {
    const decoded = decodeCbor(row, map({ v: uint(), length: uint() }), 128);
    if (!decoded.ok) throw new Error(`the row ${key} has another form`);
    return [key, encodeCbor({ ...decoded.value, v: INDEX_OF_030 })] as const;
  });
  await store.write(rows);
}

async function twoPeople() {
  const world = new TestWorld();
  const [placeA, placeB] = [world.device(), world.device()];
  const a = placeA.open(world.adminFragment);
  await a.succeeds(a.rockpool.createAccount());
  await a.succeeds(a.rockpool.createPool('Harbour'));
  const b = placeB.open(await a.inviteFragment());
  await b.succeeds(b.rockpool.createAccount());
  return { world, placeA, placeB, a, b };
}

t.test('[CON-8] a whisper that 0.3.0 has marked as delivered stays so', async (t) => {
  const { world, placeA, placeB, a, b } = await twoPeople();
  const desk = world.device(placeA.authenticator);
  const agents = [desk.open(), world.device(placeB.authenticator).open()] as const;
  for (const agent of agents) await agent.succeeds(agent.rockpool.signIn());
  await world.time.pass(30_000);
  await b.stop();
  const id = await say(a, 'a secret', { whisperTo: userOf(b) });
  await world.time.pass(1_000);
  const markAt = (client: TestClient) => deliveryStatus(messageAt(client, id), client.pool)?.state;
  t.not(markAt(agents[0]), 'delivered', 'it doubts the slot of so new a device');
  await stopAll(a, ...agents);
  await indexAs030(desk);
  t.ok(await isStoreBefore040(desk.store));
  for (const start of ['first', 'second']) {
    const updated = await reopen(desk);
    await world.time.pass(5_000);
    t.equal(markAt(updated), 'delivered', `at the ${start} start`);
    await updated.stop();
  }
  t.notOk(await isStoreBefore040(desk.store));
});

t.test('[CON-8] a whisper of 0.2.0 reaches a device that its author did not know of', async (t) => {
  const { world, placeA, placeB, a, b } = await twoPeople();
  await world.time.pass(5_000);
  const to = userOf(b);
  await stopAll(a, b);
  const unknown = world.device(placeB.authenticator);
  const first = unknown.open();
  await first.succeeds(first.rockpool.signIn());
  await first.stop();
  world.time.jump(3 * 24 * 3_600_000);
  world.cluster.stopAll();
  const offline = await reopen(placeA);
  await say(offline, 'a secret', { whisperTo: to });
  await offline.stop();
  const { store } = placeA;
  const written = [...store.rows].filter(([key]) => !key.startsWith('sealedFor/'));
  t.equal(written.length, store.rows.size - 1);
  world.cluster.startAll();
  const online = await reopen(placeA);
  await world.time.pass(5_000);
  await online.stop();
  // 0.2.0 did not note for which link it sealed, and wrote no grant when it read the newer links.
  const links = await store.list('chain/');
  await store.write([...store.rows.keys()].map((key) => [key, undefined]));
  await store.write([...written, ...links]);
  const [updated, recipient] = [await reopen(placeA), await reopen(unknown)];
  await world.time.pass(60_000);
  t.same(recipient.texts, ['a secret']);
  await stopAll(updated, recipient);
});
