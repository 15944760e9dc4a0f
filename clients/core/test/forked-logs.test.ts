// A device that was set back to an old copy writes other records in places that it had used. Some devices then hold the
// lost records there, and others the new ones.

import t from 'tap';
import { reopen, stopAll, twoInAPool } from '../testing/index.ts';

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
  const newestOf = ({ room }: typeof a) => room.logs.log(room.logs.ownKeys[0] ?? '')?.newest;
  const { incarnation, seq } = newestOf(b)!.header;
  await world.time.settled(
    b.room.writeSecond('moved', { v: 1, from: [newestOf(a)!.id], to: [incarnation, seq] }),
  );
  await world.time.pass(5_000);
  t.same(a.texts, ['stays', 'a copy']);
  await stopAll(a, b);
});
