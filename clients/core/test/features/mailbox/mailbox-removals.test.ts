// A removal ends access, not the past, also if it is made on a device that is behind and nobody else is online.

import t from 'tap';
import { mayLackOwnMessages } from '../../../src/index.ts';
import { DAY_MS, joinApart, threeApart, visit } from '../../../testing/apart.ts';
import { act, say, userOf } from '../../../testing/conversation.ts';
import { withoutDefaults } from '../../../testing/defaults.ts';
import type { TestClient, TestDevice } from '../../../testing/test-client.ts';

// A backup would deliver what the mailbox fails to, and so hide its faults.
withoutDefaults(t);

const shown = ({ pool }: TestClient) =>
  pool.entries.flatMap((it) => (it.kind === 'text' ? it.text + (it.isUnconfirmed ? '?' : '') : []));
const questionsOf = ({ pool }: TestClient) =>
  (pool.unconfirmed ?? []).map(({ witnesses, messages }) => ({
    witnesses,
    texts: messages.map(({ text }) => text),
  }));
const keep = (client: TestClient) =>
  act(client, (it, pool) =>
    it.decideUnconfirmed(pool, client.pool.unconfirmed?.[0]?.id ?? '', true),
  );

async function rounds(count: number, ...places: readonly TestDevice[]): Promise<void> {
  for (let round = 0; round < count; round++) for (const place of places) await visit(place);
}

/** The same person signs in on an empty device, and does these steps there. */
async function newPhone(old: TestDevice, steps?: (client: TestClient) => Promise<unknown>) {
  const place = old.world.device(old.authenticator);
  await visit(place, async (client) => {
    await client.succeeds(client.rockpool.signIn());
    await old.world.time.pass(10_000);
    await steps?.(client);
  });
  return place;
}

const idOf = (place: TestDevice) => visit(place, ({ view }) => view.me?.deviceId ?? '');
const shutOut = (id: string) => (client: TestClient) =>
  client.succeeds(client.rockpool.shutOutDevice(id));
const hasEnded = (place: TestDevice, id: string) =>
  visit(place, ({ openPool }) => openPool.chainEnds.names(id));

for (const isOn of [true, false]) {
  t.test(`[POOL-15] a laptop that is behind ends no logs, mailbox: ${isOn}`, async (t) => {
    const { world, a, b, c } = await threeApart();
    const laptop = await newPhone(b);
    await visit(b, (client) => say(client, 'old'));
    await rounds(2, laptop, a, c);
    await visit(a, (client) => act(client, (it, pool) => it.setMailbox(pool, isOn)));
    await rounds(1, laptop, b, c);
    await visit(c, () => visit(b, (client) => say(client, 'missed')));
    world.time.jump(35 * DAY_MS);
    await visit(c, () => visit(b, (client) => say(client, 'new')));
    const lost = await idOf(b);
    await visit(laptop, shutOut(lost));
    t.same(await visit(c, shown), ['old', 'missed', 'new']);
    await visit(a, () => visit(c, () => visit(laptop)));
    t.ok(await hasEnded(c, lost), 'they end once it has caught up');
    for (const place of [c, laptop]) t.same(await visit(place, shown), ['old', 'missed', 'new']);
  });
}

t.test('[POOL-15] the mailbox alone can tell that a device has caught up', async (t) => {
  const { a, b, c } = await threeApart();
  await visit(b, (client) => say(client, 'before'));
  const lost = await idOf(b);
  const phone = await newPhone(b, shutOut(lost));
  await rounds(2, c, phone);
  t.same([await hasEnded(a, lost), await visit(a, shown)], [true, ['before']]);
});

t.test('[POOL-15] the wait lasts a day from the first logs, and then for a meeting', async (t) => {
  const { world, mailbox, b, c } = await threeApart();
  mailbox.state = 'down';
  await visit(c, () => visit(b, (client) => say(client, 'before')));
  const lost = await idOf(b);
  const phone = await newPhone(b, shutOut(lost));
  world.time.jump(3 * DAY_MS);
  const stay = () => world.time.pass(60_000);
  await visit(c, () => visit(phone, stay));
  t.notOk(await hasEnded(c, lost), 'one member was not heard');
  world.time.jump(DAY_MS);
  await visit(phone);
  t.notOk(await hasEnded(c, lost), 'others may be connecting');
  await visit(phone, stay);
  t.ok(await hasEnded(c, lost));
  t.notOk([...phone.store.rows.keys()].some((key) => key.startsWith('logEndWait/')));
});

t.test('[BOX-20] an owner is asked about what somebody left there before leaving', async (t) => {
  const { a, b, c } = await threeApart();
  await visit(b, (client) => say(client, 'Goodbye'));
  await newPhone(b, (client) => act(client, (it, pool) => it.endMembership(pool, userOf(client))));
  await visit(a, async (owner) => {
    t.same([shown(owner), questionsOf(owner)], [[], [{ witnesses: [], texts: ['Goodbye'] }]]);
    await keep(owner);
    t.same(shown(owner), ['Goodbye']);
  });
  t.same(await visit(c, shown), ['Goodbye']);
});

t.test('[BOX-20] what was listed at a removal is kept unasked, up to an edit', async (t) => {
  const { a, b, c, userB } = await threeApart();
  await visit(b, async (client) => {
    const id = await say(client, 'Hut is 40');
    await act(client, (it, pool) => it.editText(pool, id, 'Hut is 55'));
  });
  const phone = await newPhone(a, (it) => act(it, (it, pool) => it.endMembership(pool, userB)));
  await rounds(2, c, phone);
  t.same(await visit(c, shown), ['Hut is 40']);
  await visit(phone, async (owner) => {
    t.same(questionsOf(owner), [{ witnesses: [], texts: ['Hut is 55'] }]);
    await keep(owner);
  });
  t.same(await visit(c, shown), ['Hut is 55']);
});

t.test('[BOX-20] a listed message proves the earlier ones, which come later', async (t) => {
  const { a, b, c, userB } = await threeApart();
  await visit(a, () => visit(c, () => visit(b, (client) => say(client, 'all have it'))));
  await visit(b, (client) => say(client, 'listed'));
  const phone = await newPhone(a, (it) => act(it, (it, pool) => it.endMembership(pool, userB)));
  await rounds(2, a, phone, c);
  for (const place of [phone, a, c])
    await visit(place, (it) =>
      t.same([shown(it), questionsOf(it)], [['all have it', 'listed'], []]),
    );
});

t.test('[REC-15] the mailbox stays on when its founder leaves from an empty phone', async (t) => {
  const { world, a, b, c, userB } = await threeApart();
  await visit(a, (owner) => act(owner, (it, pool) => it.setRole(pool, userB, 'owner')));
  world.time.jump(40 * DAY_MS);
  await newPhone(a, (client) => act(client, (it, pool) => it.endMembership(pool, userOf(client))));
  await visit(c, (client) => say(client, 'still here'));
  await rounds(1, b, c);
  await visit(b, async (owner) => {
    t.same([shown(owner), owner.pool.mailbox?.isOn], [['still here'], true]);
    t.match(owner.pool.unconfirmed, [{ hasMailbox: true, poolName: 'Harbour' }]);
    await keep(owner);
  });
  const { place } = await joinApart(world, await visit(b, (owner) => owner.inviteFragment()));
  await rounds(3, b, place);
  await visit(place, ({ pool }) => t.same([pool.name, pool.mailbox?.isOn], ['Harbour', true]));
});

for (const how of ['was removed', 'has left after shutting its device out'] as const) {
  t.test(`[REC-15] an unconfirmed switch is off if its author ${how}`, async (t) => {
    const { world, mailbox, a, b, c, userB } = await threeApart();
    const endMembership = (it: TestClient) => act(it, (it, pool) => it.endMembership(pool, userB));
    await visit(a, (owner) => act(owner, (it, pool) => it.setRole(pool, userB, 'owner')));
    await visit(a, (owner) => act(owner, (it, pool) => it.setMailbox(pool, false)));
    await rounds(1, b, c);
    await visit(c, () => visit(b, (owner) => act(owner, (it, pool) => it.setMailbox(pool, true))));
    const isOn = () => visit(c, ({ pool }) => pool.mailbox?.isOn === true);
    t.ok(await isOn());
    const lost = await idOf(b);
    mailbox.state = 'down';
    if (how === 'was removed') await visit(a, endMembership);
    else await visit(await newPhone(b, shutOut(lost)), endMembership);
    mailbox.state = 'up';
    world.time.jump(DAY_MS);
    t.notOk(await isOn());
  });
}

t.test('[BOX-20] a witness leaves its records there, and they need a ruling', async (t) => {
  const { mailbox, a, b, c, userB } = await threeApart();
  await visit(b, (client) => say(client, 'listed'));
  mailbox.state = 'down';
  await visit(c, () => visit(b, (client) => say(client, 'witnessed')));
  mailbox.state = 'up';
  const phone = await newPhone(a, (it) => act(it, (it, pool) => it.endMembership(pool, userB)));
  await rounds(2, c, phone);
  t.same(await visit(c, shown), ['listed', 'witnessed?']);
  await visit(phone, async (owner) => {
    t.same(questionsOf(owner), [{ witnesses: [], texts: ['witnessed'] }]);
    await keep(owner);
  });
  for (const place of [c, a]) t.same(await visit(place, shown), ['listed', 'witnessed']);
});

t.test('the listing of a removal is deleted once its items have expired', async (t) => {
  const { world, a, b, userB } = await threeApart();
  await visit(b, (client) => say(client, 'Hut is 40'));
  const phone = await newPhone(a, (it) => act(it, (it, pool) => it.endMembership(pool, userB)));
  const listingsAfter = async (days: number) => {
    await world.time.pass(days * DAY_MS);
    await visit(phone);
    return (await phone.store.list('mailboxListed/')).length;
  };
  t.same([await listingsAfter(29), await listingsAfter(2)], [1, 0]);
});

t.test('[BOX-5] a device asks for the gap before a switch whose author was removed', async (t) => {
  const { world, mailbox, a, b, c } = await threeApart();
  await visit(a, (client) => say(client, 'old'));
  // With a record after the switch, the end of the log does not vouch for the switch itself.
  await visit(a, (client) => act(client, (it, pool) => it.setAlias(pool, 'Skipper')));
  const laptop = await newPhone(a);
  await rounds(3, a, laptop, b, c);
  const lost = await idOf(a);
  world.time.jump(31 * DAY_MS);
  // The new phone gets the switch and a key, but cannot say what it lacks.
  mailbox.state = 'full';
  const phone = await newPhone(a);
  mailbox.state = 'up';
  await visit(a, (client) => say(client, 'new'));
  mailbox.state = 'full';
  await visit(phone, ({ texts }) => t.same(texts, ['new']));
  mailbox.state = 'up';
  await rounds(2, laptop, b);
  await visit(laptop, shutOut(lost));
  await rounds(4, laptop, b, phone);
  await visit(phone, ({ texts, pool }) =>
    t.same([texts, pool.mailbox?.isOn], [['old', 'new'], true]),
  );
});

t.test(
  'a device that was shut for longer than the mailbox keeps knows that it may be behind',
  async (t) => {
    const { world, a, b, c } = await threeApart();
    const laptop = await newPhone(b);
    await rounds(3, b, laptop, a, c);
    const isBehind = () => visit(laptop, ({ pool }) => mayLackOwnMessages(pool));
    t.equal(await isBehind(), false);
    await visit(b, (client) => say(client, 'from the phone'));
    await rounds(1, a, c);
    world.time.jump(35 * DAY_MS);
    t.equal(await isBehind(), true, 'the box is empty');
    await rounds(3, a, laptop);
    t.equal(await isBehind(), false);
  },
);

for (const isOn of [true, false]) {
  t.test(`a restored backup that has met nobody may be behind, mailbox: ${isOn}`, async (t) => {
    const { world, a, b, c } = await threeApart();
    await visit(a, (client) => act(client, (it, pool) => it.setMailbox(pool, isOn)));
    await visit(c, () => visit(b, (client) => say(client, 'in the backup')));
    const backup = b.copy();
    await visit(c, () => visit(b, (client) => say(client, 'after it')));
    world.time.jump(35 * DAY_MS);
    const isBehind = () => visit(backup, ({ pool }) => mayLackOwnMessages(pool));
    t.equal(await isBehind(), true);
    t.equal(await visit(c, isBehind), false, 'once it has met a member');
  });
}
