// What a newer version has written is never dropped without a word: the person is asked to update.

import { encodeCbor, toBase64url } from '@rockpool/protocol';
import t from 'tap';
import { rowKeys } from '../../src/base/store/row-keys.ts';
import { openFileLink } from '../../src/features/file-links/open-file-link.ts';
import { loadAccount } from '../../src/index.ts';
import { restart, say, threeInAPool } from '../../testing/conversation.ts';
import { stopAll, type TestClient, TestWorld, twoInAPool } from '../../testing/index.ts';

const NEWER = encodeCbor({ v: 9 });

for (const key of [rowKeys.storeVersion, rowKeys.account]) {
  t.test(
    `a store with a newer row ${key} stays untouched, and nobody seems signed out`,
    async (t) => {
      const { a, b, placeA } = await twoInAPool();
      await stopAll(a, b);
      await placeA.store.write([[key, NEWER]]);
      const before = await placeA.store.list('');
      const again = placeA.open();
      await again.until('started', () => again.view.stage !== 'starting');
      t.equal(again.view.stage, 'blocked');
      t.match(again.view.capabilities.blockedBy, { reason: /newer version/, remedy: /^Update/ });
      await again.stop();
      t.strictSame(await placeA.store.list(''), before);
    },
  );
}

t.test('a whisper of a newer version has a line, but only for its two readers', async (t) => {
  const { a, b, c, placeB } = await threeInAPool();
  const { user } = (await loadAccount(placeB.store))!;
  const content = { v: 2, text: 'a secret' };
  await a.world.time.settled(a.openPool.privateMessages!.write(user, content));
  await say(a, 'aloud');
  const lines = ({ pool }: TestClient) =>
    pool.entries.filter(({ kind }) => kind === 'unreadable').length;
  t.same([a, b, c].map(lines), [1, 1, 0]);
  const again = await restart(b, placeB);
  t.equal(lines(again), 1);
  await stopAll(a, again, c);
});

t.test('links of a newer version are not called incomplete', async (t) => {
  const world = new TestWorld();
  const link = toBase64url(NEWER);
  for (const fragment of [link, `device=${link}`]) {
    const client = world.device().open(fragment);
    await client.until('started', () => client.view.stage !== 'starting');
    t.match(client.view.arrival, { reason: /Update Rockpool/ }, fragment);
    await client.stop();
  }
  const file = toBase64url(encodeCbor({ v: 2, key: new Uint8Array(80) }));
  t.match(await openFileLink(world.device().platform(), `file=${file}`), {
    error: { code: 'UPDATE_NEEDED' },
  });
});

for (const chain of ['pool', 'user']) {
  t.test(`an unknown statement in the chain of a ${chain} holds back sending`, async (t) => {
    const { world, a, b, placeA } = await twoInAPool();
    await stopAll(a, b);
    const chainEntry = { envelope: encodeCbor({ v: 2 }), time: 1 };
    world.cluster.tamper = (frame) => {
      if (frame.type === 'chains') {
        const differing = Array.from({ length: frame.count }, (_, at) => [at, [], 0] as const);
        return { ...frame, differing };
      }
      const isChosen = frame.type === 'chain' && frame.chain === chain;
      return isChosen ? { ...frame, links: [...frame.links, chainEntry] } : frame;
    };
    const again = placeA.open();
    await again.until('warned', () => again.view.pools[0]?.alarm?.needsUpdate === true);
    const sent = again.rockpool.sendText(again.pool.id, 'to a member who may be removed');
    t.equal(await again.failureOf(sent), 'UPDATE_NEEDED');
    t.same(again.texts, []);
    await again.stop();
  });
}
