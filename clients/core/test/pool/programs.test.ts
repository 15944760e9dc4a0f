// The record in which a device names its program.

import { VERSION } from '@rockpool/protocol';
import t from 'tap';
import { DAY_MS } from '../../testing/apart.ts';
import { threeInAPool, userOf } from '../../testing/conversation.ts';
import { reopen, stopAll, type TestClient, type TestDevice } from '../../testing/index.ts';

function programOf({ pool }: TestClient, user: string) {
  const devices = pool.members.find(({ userId }) => userId === user)?.devices ?? [];
  return devices.map(({ version, lacks }) => ({ version, lacks }));
}

t.test('[REC-17] of the abilities that earlier releases stored, only chats counts', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  const stored = ['mailbox', 'removals', 'keepers', 'notifications', 'oldLogs'];
  for (const [client, abilities] of [
    [b, stored],
    [c, [...stored, 'chats']],
  ] as const)
    await world.time.settled(
      client.openPool.writeSecond('program', { v: 1, version: '0.5.0', abilities }),
    );
  const users = [b, c].map(userOf);
  await world.time.pass(3_000);
  await stopAll(b, c);
  t.same(
    users.flatMap((user) => programOf(a, user)),
    [
      { version: '0.5.0', lacks: ['chats'] },
      { version: '0.5.0', lacks: undefined },
    ],
  );
  await a.stop();
});

t.test('[REC-17] a device names its program once, and again under new keys', async (t) => {
  const { world, a, b, c, placeB } = await threeInAPool();
  const [user, formerId] = [userOf(b), b.view.me?.deviceId];
  const rowsOf = async ({ store }: TestDevice) => (await store.list('record2/')).length;
  const run = async () => {
    const client = await reopen(placeB);
    await world.time.pass(5_000);
    return client;
  };
  await world.time.pass(40_000);
  await stopAll(b, c);
  const before = await rowsOf(placeB);
  await (await run()).stop();
  t.ok(before > 0);
  t.equal(await rowsOf(placeB), before);
  world.cluster.accountsClusterVersion = 3;
  world.time.jump(61 * DAY_MS);
  await (await run()).stop();
  const renewed = await run();
  await world.time.pass(60_000);
  t.not(renewed.view.me?.deviceId, formerId);
  t.same(programOf(a, user), [{ version: VERSION, lacks: undefined }]);
  await stopAll(a, renewed);
});
