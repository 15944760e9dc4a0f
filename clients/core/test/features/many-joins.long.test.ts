// What the mailbox and the backup hold after many people have joined by one link, each while nobody else was online.

import { toHex } from '@rockpool/protocol';
import t from 'tap';
import type { PoolRules } from '../../src/index.ts';
import { DAY_MS, joinApart, threeApart, visit } from '../../testing/apart.ts';
import type { FakeMailbox } from '../../testing/fake-mailbox.ts';
import type { TestClient } from '../../testing/test-client.ts';

const NEWCOMERS = 8;

async function poolOfNine(rules: Partial<PoolRules> = {}) {
  const pool = await threeApart(rules);
  const invite = async (it: TestClient) =>
    [it.pool.id, await it.succeeds(it.rockpool.invite(it.pool.id, 100))] as const;
  const [poolId, { link }] = await visit(pool.a, invite);
  const join = async (count: number) => {
    const places = [];
    while (places.length < count)
      places.push((await joinApart(pool.world, link.split('#')[1] ?? '')).place);
    return places;
  };
  /** Dropped streams count too, because they take their room for seven days. */
  const streams = ({ disk }: Pick<FakeMailbox, 'disk'>, kind: string) => {
    const items = disk.items.filter((it) => it.pool === poolId && it.kind === kind);
    return new Set(items.map(({ account, name }) => toHex(account) + toHex(name))).size;
  };
  return { ...pool, members: await join(6), join, streams };
}

t.test('[BKP-9] late members who join on one day share one copy of the headers', async (t) => {
  const { world, mailbox, a, join, streams } = await poolOfNine({ history: 'sinceJoining' });
  const before = streams(mailbox.backup, 'records');
  const last = (await join(NEWCOMERS)).at(-1) ?? a;
  const added = streams(mailbox.backup, 'records') - before;
  t.ok(added <= 4 * NEWCOMERS, `${added} streams`);

  await world.time.pass(DAY_MS);
  await visit(a, (it) => it.sendText('welcome'));
  const names = ({ pool }: TestClient) => pool.members.map(({ name }) => name).sort();
  const wanted = await visit(a, names);
  mailbox.restore();
  const phone = world.device(last.authenticator);
  await visit(phone, (it) => it.succeeds(it.rockpool.signIn()));
  t.same(await visit(phone, (it) => [it.texts, names(it)]), [['welcome'], wanted]);
});

t.test('[BOX-8] those who come back do not all grant the same keys again', async (t) => {
  const { mailbox, a, members, join, streams } = await poolOfNine();
  const all = [...members, ...(await join(NEWCOMERS))];
  await visit(a, (it) => it.sendText('welcome'));
  for (const place of all) t.same(await visit(place, ({ texts }) => texts), ['welcome']);
  const keys = streams(mailbox, 'key');
  t.ok(keys <= 5 * all.length, `${keys} streams`);
});
