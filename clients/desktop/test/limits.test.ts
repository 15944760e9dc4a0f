// The limits for transfers, with real engines in virtual time.

import { randomBytes } from 'node:crypto';
import { fileOf, reopen, type TestDevice, twoInAPool } from '@rockpool/client-core/testing';
import t from 'tap';
import { NO_LIMITS, parseHours, pauseOf } from '../src/features/limits/limit-settings.ts';
import { TransferLimits } from '../src/features/limits/transfer-limits.ts';

async function limited(place: TestDevice) {
  const platformOf = place.platform.bind(place);
  const transferLimits = await place.world.time.settled(TransferLimits.load(platformOf()));
  place.platform = (...given) => ({ ...platformOf(...given), transferLimits });
  return { client: await reopen(place), limits: transferLimits };
}

async function twoLimited() {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  await Promise.all([a.stop(), b.stop()]);
  const [sender, receiver] = [await limited(placeA), await limited(placeB)];
  await world.time.pass(2_000);
  const isComplete = () => receiver.client.files.at(-1)?.transfer.state === 'complete';
  /** Resolves to a function that waits for the file, and returns the seconds that it needed. */
  const send = async (bytes: number) => {
    const { client } = sender;
    const [count, startMs] = [client.files.length, world.time.nowMs()];
    await client.succeeds(
      client.rockpool.offerFile(client.pool.id, fileOf('a', randomBytes(bytes))),
    );
    return async () => {
      await client.until('it is there', () => receiver.client.files.length > count && isComplete());
      return (world.time.nowMs() - startMs) / 1000;
    };
  };
  return { world, sender, receiver, placeA, placeB, send, isComplete };
}

for (const direction of ['up', 'down'] as const) {
  t.test(`a file moves at the rate of --${direction}, and at full speed without it`, async (t) => {
    const { world, sender, receiver, send } = await twoLimited();
    const { limits } = direction === 'up' ? sender : receiver;
    await world.time.settled(limits.change({ [direction]: 50_000 }));
    const seconds = await (await send(3_000_000))();
    t.ok(seconds > 54 && seconds < 63, `${seconds} s`);
    await world.time.settled(limits.change({ [direction]: 0 }));
    t.ok((await (await send(3_000_000))()) < 2);
  });
}

for (const side of ['sender', 'receiver'] as const) {
  t.test(`a metered ${side} moves no file but messages, and goes on by itself`, async (t) => {
    const all = await twoLimited();
    const { world, sender, receiver, send, isComplete } = all;
    let isMetered = true;
    const { network } = side === 'sender' ? all.placeA : all.placeB;
    Object.assign(network, { isMetered: () => isMetered });
    await world.time.settled(all[side].limits.change({ pauseMetered: 1 }));
    const arrival = await send(3_000_000);
    await sender.client.sendText('still here');
    await world.time.pass(600_000);
    t.same([isComplete(), receiver.client.texts], [false, ['still here']]);
    t.equal(all[side].limits.summary().pause, 'metered');
    isMetered = false;
    t.ok((await arrival()) < 610);
  });
}

t.test(
  'a pause in the tray holds files back until it is ended, and is not remembered',
  async (t) => {
    const { world, sender, receiver, placeB, send, isComplete } = await twoLimited();
    receiver.limits.pauseInTray(true);
    const arrival = await send(3_000_000);
    await sender.client.sendText('still here');
    await world.time.pass(60_000);
    t.same([isComplete(), receiver.client.texts], [false, ['still here']]);
    t.notOk((await world.time.settled(TransferLimits.load(placeB.platform()))).isPaused);
    receiver.limits.pauseInTray(false);
    t.ok((await arrival()) < 63);
  },
);

t.test('the limits are remembered', async (t) => {
  const { world, sender, placeA } = await twoLimited();
  await world.time.settled(sender.limits.change({ up: 70_000, pauseBattery: 1 }));
  const again = await world.time.settled(TransferLimits.load(placeA.platform()));
  t.has(again.summary(), { up: 70_000, down: 0, pauseBattery: 1 });
});

t.test('hours may cross midnight, and are read as people type them', (t) => {
  for (const typed of ['22:00-07:00', '22-7', '22.00 – 7:00'])
    t.same(parseHours(typed), [1320, 420]);
  for (const typed of ['', '7', '7-7', '25-3', '7:60-9', '1-2-3'])
    t.equal(parseHours(typed), undefined);
  const pauseAt = (typed: string, hour: number) => {
    const settings = { ...NO_LIMITS, hours: parseHours(typed) ?? NO_LIMITS.hours };
    return pauseOf(settings, { minute: hour * 60, isMetered: true, isBatteryLow: true });
  };
  t.same(
    [21, 22, 0, 6, 7].map((hour) => pauseAt('22-7', hour) ?? 'go'),
    ['hours', 'go', 'go', 'go', 'hours'],
  );
  t.same(
    [8, 9, 23].map((hour) => pauseAt('9-24', hour) ?? 'go'),
    ['hours', 'go', 'go'],
  );
  t.end();
});

t.test('many files from a sender with a low rate cost it no strike', async (t) => {
  const { world, sender, receiver } = await twoLimited();
  const { client } = sender;
  await world.time.settled(sender.limits.change({ up: 50_000 }));
  for (let count = 0; count < 40; count++)
    await client.succeeds(
      client.rockpool.offerFile(client.pool.id, fileOf('a', randomBytes(200_000))),
    );
  const complete = () =>
    receiver.client.files.filter(({ transfer }) => transfer.state === 'complete');
  await client.until('all are there', () => complete().length === 40, 170_000);
  t.same(
    receiver.client.engine.mesh.connections().map(({ score }) => score.penalty('source')),
    [0],
  );
});
