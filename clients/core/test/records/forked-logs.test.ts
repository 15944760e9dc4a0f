// A device that was set back to an old copy writes other records in places that it had used. Some devices then hold the
// lost records there, and others the new ones.

import t from 'tap';
import { say, threeInAPool } from '../../testing/conversation.ts';
import { reopen, stopAll, twoInAPool } from '../../testing/index.ts';

const DAY_MS = 24 * 3_600_000;

const named = (name: string, count: number) => Array.from({ length: count }, (_, at) => name + at);

for (const [lost, written] of [
  [2, 1],
  [2, 2],
  [1, 3],
] as const) {
  t.test(`[REC-11] ${lost} lost and ${written} new records end up everywhere, once`, async (t) => {
    const { world, a, b, placeA, placeB } = await twoInAPool();
    const placeC = world.device();
    const c = placeC.open(await a.inviteFragment());
    await c.succeeds(c.rockpool.createAccount());
    await world.time.pass(3_000);
    await c.stop();
    const copy = placeA.store.copy();
    for (const text of named('lost ', lost)) await a.sendText(text);
    await world.time.pass(3_000);
    await stopAll(a, b);
    placeA.store = copy;
    const [old, withNew] = [await reopen(placeA), await reopen(placeC)];
    for (const text of named('new ', written)) await old.sendText(text);
    await withNew.until('it has the new ones', () => withNew.texts.length === written);
    await stopAll(old, withNew);
    const [author, withLost] = [await reopen(placeA), await reopen(placeB)];
    await world.time.pass(30_000);
    await author.stop();
    const third = await reopen(placeC);
    await world.time.pass(30_000);
    await third.stop();
    const all = [withLost, await reopen(placeC), await reopen(placeA)];
    const expected = [...named('lost ', lost), ...named('new ', written)];
    t.same(third.texts.toSorted(), expected, 'without meeting the author again');
    await world.time.pass(30_000);
    for (const { texts } of all) t.same(texts.toSorted(), expected);
    await stopAll(...all);
  });
}

t.test('[REC-11] nobody can remove the records of another device by naming them', async (t) => {
  const { world, a, b } = await twoInAPool();
  await a.sendText('stays');
  await b.sendText('a copy');
  await world.time.pass(1_000);
  const newestOf = ({ openPool }: typeof a) =>
    openPool.logs.log(openPool.logs.ownKeys[0] ?? '')?.newest;
  const { incarnation, seq } = newestOf(b)!.header;
  await world.time.settled(
    b.openPool.writeSecond('moved', { v: 1, from: [newestOf(a)!.id], to: [incarnation, seq] }),
  );
  await world.time.pass(5_000);
  t.same(a.texts, ['stays', 'a copy']);
  await stopAll(a, b);
});

for (const [lost, written, renewals] of [
  [2, 0, 1],
  [2, 1, 1],
  [2, 2, 1],
  [1, 3, 1],
  [0, 2, 2],
  [2, 2, 2],
] as const) {
  const title = `${lost} lost and ${written} new records end up everywhere after ${renewals} renewals`;
  t.test(`[REC-10] [REC-11] ${title}`, async (t) => {
    const { world, a, b, c, placeA, placeB, placeC } = await threeInAPool();
    const renew = async (place: typeof placeA) => {
      const client = await reopen(place);
      await world.time.pass(10_000);
      return client;
    };
    await say(a, 'before');
    await c.stop();
    const backup = placeA.copy();
    for (const text of named('lost ', lost)) await say(a, text);
    await stopAll(a, b);
    const [old, withNew] = [await reopen(backup), await reopen(placeC)];
    for (const text of named('new ', written)) await say(old, text);
    await world.time.pass(3_000);
    await stopAll(old, withNew);
    world.cluster.accountsClusterVersion = 3;
    world.time.jump(61 * DAY_MS);
    if (renewals === 2) await stopAll(await renew(placeB), await renew(placeA));
    await stopAll(await renew(placeC), await renew(backup));
    const met = [await reopen(backup), await reopen(placeB)];
    await world.time.pass(30_000);
    await stopAll(...met);
    const expected = ['before', ...named('lost ', lost), ...named('new ', written)];
    for (const when of ['without meeting the author again', 'after a restart']) {
      const members = [await reopen(placeB), await reopen(placeC)];
      await world.time.pass(60_000);
      for (const { texts, pool } of members) {
        t.same(texts.toSorted(), expected, when);
        t.notOk(pool.entries.some((it) => it.kind === 'text' && it.isUnconfirmed));
      }
      await stopAll(...members);
    }
    const author = await renew(backup);
    t.same(author.texts.toSorted(), expected);
    await author.stop();
  });
}
