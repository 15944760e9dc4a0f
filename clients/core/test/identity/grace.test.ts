import { toHex } from '@rockpool/protocol';
import t from 'tap';
import { type TestClient, twoInAPool } from '../../testing/test-client.ts';

const DAY_MS = 24 * 3600 * 1000;

t.test(
  '[CLI-13] a device sends restored servers the links that they lost, and its person is informed',
  async (t) => {
    const { world, a, b } = await twoInAPool();
    const { cluster } = world;
    const [pool] = [...cluster.pools.values()];
    const before = pool!.links.length;
    t.ok(before >= 3, 'genesis, invite, join');
    cluster.restore(new Map([[toHex(pool!.ref[1]), 1]]), DAY_MS);
    await world.time.until(
      'both brought it back',
      () => (cluster.recovery?.offers.length ?? 0) >= 2,
    );
    t.ok(
      cluster.recovery!.offers.every(
        ({ links: chainEntries }) => chainEntries.length === before - 1,
      ),
    );
    const [byMember] = cluster.recovery!.offers.filter(({ evidence }) => evidence.length > 0);
    t.ok(byMember, 'with the joiner, whom the pool has not seen');
    t.equal(await a.failureOf(a.rockpool.invite(a.pool.id)), 'CHAIN_GRACE');
    t.equal(a.view.server.graceEndsMs, cluster.recovery!.untilMs);
    await a.sendText('we go on');
    await b.until('it came', () => b.texts.includes('we go on'));
    cluster.endGrace();
    t.equal(cluster.pools.get(toHex(pool!.ref[1]))?.links.length, before);
    cluster.stopAll();
    cluster.startAll();
    await a.until(
      'no grace',
      () => a.view.server.status === 'online' && a.view.server.graceEndsMs === undefined,
    );
    await a.succeeds(a.rockpool.invite(a.pool.id));
    await stopped(a, b);
  },
);

t.test(
  '[CLI-14] a device whose account was lost sends the join and then the account',
  async (t) => {
    const { world, a, b } = await twoInAPool();
    const { cluster } = world;
    const [pool] = [...cluster.pools.values()];
    const joiner = pool!.states.at(-1)!.members.at(-1)!.user;
    await stopped(a);
    cluster.restore(
      new Map([
        [toHex(pool!.ref[1]), 1],
        [toHex(joiner[1]), 0],
      ]),
      DAY_MS,
    );
    await world.time.until('the account is offered', () => {
      return cluster.recovery!.offers.some(
        ({ chain, parent }) => chain === 'user' && parent === undefined,
      );
    });
    const account = cluster.recovery!.offers.find(({ chain }) => chain === 'user');
    t.same(account?.ref, joiner);
    t.same(account?.pool, pool!.ref, 'the pool vouches for it');
    t.equal(cluster.recovery!.offers[0]?.chain, 'pool');
    await b.until('the person is told', () =>
      b.view.notices.some(({ text }) => /older state/.test(text)),
    );
    cluster.endGrace();
    await b.until('it is in again', () => b.view.server.status === 'online');
    t.equal(b.pool.members.length, 2);
    await stopped(b);
  },
);

t.test('[CLI-13] busy servers get the links later', async (t) => {
  const { world, a, b } = await twoInAPool();
  const { cluster } = world;
  const [pool] = [...cluster.pools.values()];
  await stopped(b);
  cluster.restore(new Map([[toHex(pool!.ref[1]), 1]]), DAY_MS);
  cluster.recovery!.refusals = 20;
  await world.time.until('it brought them back', () => (cluster.recovery?.offers.length ?? 0) > 0);
  t.equal(cluster.recovery!.refusals, 0);
  await stopped(a);
});

async function stopped(...clients: readonly TestClient[]): Promise<void> {
  for (const client of clients) await client.stop();
}
