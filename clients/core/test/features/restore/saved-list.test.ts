// The list of pools on a new device, and the order in which its pools are filled.

import t from 'tap';
import { rowKeys } from '../../../src/base/store/row-keys.ts';
import { POOLS_FILLING_MAX } from '../../../src/engine/limits.ts';
import { ORDER_SECTION } from '../../../src/pool/pool-values.ts';
import { ASLEEP_MS, befriend, openCounted } from '../../../testing/busy-person.ts';
import { type TestClient, TestWorld, textsOf } from '../../../testing/index.ts';

const POOLS = 12;

const world = new TestWorld();
world.cluster.mailbox.state = 'up';
const place = Object.assign(world.device(), { poolsSleep: true });
const { authenticator } = place;
const me = place.open(world.adminFragment);
await me.succeeds(me.rockpool.createAccount('Ada', true));
const ids: string[] = [];
while (ids.length < POOLS) {
  const { poolId } = await me.succeeds(me.rockpool.createPool(`Pool ${ids.length}`));
  await me.succeeds(me.rockpool.setBackup(poolId, true));
  await me.succeeds(me.rockpool.sendText(poolId, 'welcome'));
  ids.push(poolId);
  await world.time.pass(2_000);
}
const [group = '', oldest = '', revived = ''] = ids;
const friend = await befriend(me, group, true);
await me.succeeds(me.rockpool.setListPlace(group, 'pinned'));
await me.succeeds(me.rockpool.sendText(revived, 'See you.'));
await world.time.pass(ASLEEP_MS);
const partner = me.view.pools.find(({ id }) => id === friend.chat)?.name;
await me.stop();

async function newPhone() {
  world.cluster.roundTripMs = 100;
  world.cluster.mailbox.roundTripMs = 100;
  const place = Object.assign(world.device(authenticator), {
    poolsSleep: true,
  });
  const phone = place.open();
  await phone.succeeds(phone.rockpool.signIn());
  await phone.until('it has a list', () => phone.view.me?.awaitedPools !== undefined);
  return { place, phone };
}

const filled = ({ view }: TestClient) => view.pools.filter((it) => textsOf(it).length > 0);
const isDone = (it: TestClient) =>
  it.view.pools.length === POOLS + 1 && filled(it).length >= POOLS && !it.view.me?.awaitedPools;

t.test(
  '[PER-15] a new device lists all pools by name and in order before it opens one',
  async (t) => {
    const { phone } = await newPhone();
    const rows = phone.view.me?.awaitedPools?.toSorted((a, b) => b.orderMs - a.orderMs) ?? [];
    t.equal(phone.engine.openPools.size, 1, 'only "My devices" is open');
    t.equal(rows.length, POOLS + 1);
    t.match(rows.slice(0, 3), [
      { name: 'Pool 2' },
      { name: partner, isChat: true },
      { name: 'Pool 0', listPlace: 'pinned' },
    ]);
    t.equal(rows.at(-1)?.name, 'Pool 1');
    const saved = [...(phone.engine.signedIn?.values.sections.get(ORDER_SECTION)?.values ?? [])];
    t.notMatch(
      saved.map(([, [, , bytes]]) => Buffer.from(bytes).toString()).join(),
      /See you|welcome|yes/,
    );
    let filling = 0;
    phone.rockpool.subscribe(() => {
      const listed = [...phone.view.pools, ...(phone.view.me?.awaitedPools ?? [])];
      if (new Set(listed.map(({ id }) => id)).size !== POOLS + 1) t.fail('a row has vanished');
      filling = Math.max(filling, phone.view.pools.length - filled(phone).length);
    });
    await phone.until('all are filled', () => isDone(phone), 20 * ASLEEP_MS);
    t.ok(filling <= POOLS_FILLING_MAX + 1, `${filling} were filled at once`);
    t.notOk(phone.view.me?.isReadingPools);
    await phone.stop();
  },
);

t.test('[PER-16] each row has its newest message before any pool opens', async (t) => {
  const { phone } = await newPhone();
  await phone.until('a pool opens', () => phone.view.pools.length > 0);
  const lines = new Map(phone.view.me?.awaitedPools?.map((it) => [it.id, it.newest?.text]));
  t.same(
    ids.map((id) => lines.get(id)),
    ids.map((id) => (id === revived ? 'See you.' : 'welcome')),
  );
  t.equal(
    lines.get(friend.chat),
    textsOf(me.view.pools.find(({ id }) => id === friend.chat)!).at(-1),
  );
  await phone.until('all are filled', () => isDone(phone), 20 * ASLEEP_MS);
  await phone.stop();
});

t.test(
  'the pool that is tapped is filled first, although it is the last in the list',
  async (t) => {
    const { phone } = await newPhone();
    phone.rockpool.setActivePool(oldest);
    const opened = new Set<string>();
    phone.rockpool.subscribe(() => {
      if (filled(phone).length === 0) for (const { id } of phone.view.pools) opened.add(id);
    });
    await phone.until('one is filled', () => filled(phone).length > 0);
    t.same([...opened], [oldest], 'no other has opened until then');
    t.same(
      filled(phone).map(({ id }) => id),
      [oldest],
    );
    await phone.until('all are filled', () => isDone(phone), 20 * ASLEEP_MS);
    await phone.stop();
  },
);

t.test('a phone that is locked meanwhile starts with its list, and goes on', async (t) => {
  const { place, phone } = await newPhone();
  await phone.until('all chains are read', () => phone.engine.pools.size === POOLS + 2);
  await phone.stop();
  const { length } = await place.store.list(rowKeys.summaries);
  t.ok(length >= POOLS + 1 - POOLS_FILLING_MAX, `the first screen need not wait for ${length}`);
  const { client } = await openCounted(place);
  t.ok(client.view.me?.awaitedPools?.some(({ name }) => name === 'Pool 1'));
  await client.until('all are filled', () => isDone(client), 20 * ASLEEP_MS);
  await client.stop();
});

t.test('a phone that starts again before its last pools waits for no device', async (t) => {
  const { place, phone } = await newPhone();
  await phone.until('its list is saved', () => phone.view.me?.restore?.state === 'saved');
  t.ok(phone.view.me?.firstSync?.poolIds.length, 'pools are left');
  await phone.stop();
  const { client } = await openCounted(place);
  await client.until('all are filled', () => isDone(client), 20 * ASLEEP_MS);
  await world.time.pass(ASLEEP_MS);
  t.equal(client.view.me?.firstSync, undefined);
  await client.stop();
});

t.test(
  '[PER-16] no row shows a message that was deleted or edited, or whose author is blocked',
  async (t) => {
    const [deleted = '', edited = ''] = ids.slice(-2);
    const old = place.open();
    await old.until('it is online', () => old.view.server.status === 'online');
    const wrong = await old.succeeds(old.rockpool.sendText(deleted, 'wrong pool'));
    const typo = await old.succeeds(old.rockpool.sendText(edited, 'wrong time'));
    await world.time.pass(ASLEEP_MS);
    await old.succeeds(old.rockpool.retract(deleted, wrong.entryId ?? ''));
    await old.succeeds(old.rockpool.editText(edited, typo.entryId ?? '', 'right time'));
    await old.succeeds(old.rockpool.ignore(group, friend.userId, 'blocked'));
    const blocked = friend.place.open();
    await blocked.until('it is online', () => blocked.view.server.status === 'online');
    await blocked.succeeds(blocked.rockpool.sendText(group, 'wrong tone'));
    await world.time.pass(ASLEEP_MS);
    await Promise.all([old.stop(), blocked.stop()]);
    const { phone } = await newPhone();
    await phone.until('a pool opens', () => phone.view.pools.length > 0);
    const lines = phone.view.me?.awaitedPools?.map(({ newest }) => newest?.text);
    t.notMatch(lines?.join(), /wrong/);
    t.equal(phone.view.me?.awaitedPools?.find(({ id }) => id === group)?.newest?.text, 'welcome');
    await phone.stop();
  },
);
