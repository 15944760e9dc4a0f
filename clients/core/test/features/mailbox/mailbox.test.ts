import t from 'tap';
import {
  DAY_MS,
  isUploaded,
  joinApart,
  textsAt,
  threeApart,
  visit,
  waitingFor,
} from '../../../testing/apart.ts';
import { act, messageAt, say, threeInAPool } from '../../../testing/conversation.ts';
import { withoutDefaults } from '../../../testing/defaults.ts';
import { furtherDevice, textsOf } from '../../../testing/own-devices.ts';
import { TestWorld, twoInAPool } from '../../../testing/test-client.ts';
import { useRealCryptography } from '../../../testing/test-seed.ts';
import { writtenMembers } from '../../../testing/written-members.ts';

// A backup would deliver what the mailbox fails to, and so hide its faults.
withoutDefaults(t);

const putsOf = (world: TestWorld) =>
  world.cluster.mailbox.requests.filter(({ name }) => name === 'put');
const recordsIn = (world: TestWorld) =>
  world.cluster.mailbox.disk.items.filter(({ kind }) => kind === 'records');

t.test(
  '[BOX-11] [BOX-15] a text, its notes and its receipts travel while nobody meets',
  async (t) => {
    const { a, b, c, userB } = await threeApart();
    const id = await visit(a, async (client) => {
      const entryId = await say(client, 'Low tide at six');
      t.ok(isUploaded(client, entryId));
      t.equal(waitingFor(client), 2, 'left is not delivered');
      await act(client, (rockpool, poolId) =>
        rockpool.editText(poolId, entryId, 'Low tide at seven'),
      );
      return entryId;
    });
    await visit(b, async (client) => {
      t.same(client.texts, ['Low tide at seven']);
      t.match(client.pool, { name: 'Harbour', unread: 1, mailbox: { isOn: true } });
      await client.succeeds(client.rockpool.shareSeen(true));
      client.rockpool.markShown(client.pool.id, 'all');
      await say(client, 'I will come', { replyTo: id });
    });
    await visit(a, (client) => {
      t.same(client.texts, ['Low tide at seven', 'I will come']);
      t.equal(waitingFor(client), 1);
      t.match(messageAt(client, id), { heldByOthers: 1, seenBy: [userB] });
    });
    t.same(await textsAt(c), ['Low tide at seven', 'I will come']);
    t.equal(await visit(a, waitingFor), 0);
  },
);

t.test(
  '[BOX-12] a text is left after one round trip, and stays marked without a network',
  async (t) => {
    const { world, mailbox, a } = await threeApart();
    mailbox.roundTripMs = 100;
    const id = await visit(a, async (client) => {
      const { entryId = '' } = await client.succeeds(
        client.rockpool.sendText(client.pool.id, 'Quick'),
      );
      const startMs = world.time.nowMs();
      t.notOk(isUploaded(client, entryId));
      await client.until('it is uploaded', () => isUploaded(client, entryId));
      t.ok(world.time.nowMs() - startMs < 200);
      return entryId;
    });
    for (const { name } of world.cluster.nodes) world.cluster.stop(name);
    t.ok(await visit(a, (client) => isUploaded(client, id)));
  },
);

t.test('[BOX-12] while all are online, nothing goes to the mailbox', async (t) => {
  const world = new TestWorld();
  world.cluster.mailbox.state = 'up';
  const { a, b } = await twoInAPool(world);
  await act(a, (rockpool, poolId) => rockpool.setMailbox(poolId, true));
  await world.time.pass(30_000);
  const before = recordsIn(world).length;
  await say(a, 'Directly');
  await world.time.pass(30_000);
  t.equal(recordsIn(world).length, before);

  // A phone that falls asleep seems online for a while.
  await b.losePower();
  const id = await say(a, 'To a sleeping phone');
  await world.time.pass(500);
  t.ok(isUploaded(a, id));
  await a.stop();
});

t.test('[BOX-5] nothing is uploaded until an owner says so', async (t) => {
  const { world, a, b, c, placeC } = await threeInAPool();
  const { mailbox } = world.cluster;
  t.equal(a.view.me?.mailbox, undefined, 'these servers have none');
  mailbox.state = 'up';
  await c.stop();
  await world.time.pass(3600_000);
  t.match(a.view.me?.mailbox, { fileBytesMax: 1e9 });
  await say(b, 'Before');
  t.same(putsOf(world), []);
  t.equal(await b.failureOf(b.rockpool.setMailbox(b.pool.id, true)), 'POOL_OWNERS_ONLY');

  await act(a, (rockpool, poolId) => rockpool.setMailbox(poolId, true));
  await world.time.pass(3_000);
  await Promise.all([a.stop(), b.stop()]);
  t.same(await textsAt(placeC), ['Before'], 'what waited goes too');
});

t.test('[BOX-5] turning it off deletes all, and a member who was away learns of it', async (t) => {
  const { world, mailbox, a, b } = await threeApart();
  await visit(a, async (client) => {
    await say(client, 'Soon deleted');
    await act(client, (rockpool, poolId) => rockpool.setMailbox(poolId, false));
  });
  t.same(mailbox.disk.items, []);
  await visit(b, (client) => t.equal(client.pool.mailbox, undefined));
  mailbox.restore();
  const before = putsOf(world).length;
  await visit(b, (client) => say(client, 'Stays here'));
  t.equal(putsOf(world).length, before);

  await visit(a, (client) => act(client, (rockpool, poolId) => rockpool.setMailbox(poolId, true)));
  t.same(await textsAt(b), ['Soon deleted', 'Stays here']);
});

t.test('[BOX-8] a newcomer and a new phone wait for a key, and then get everything', async (t) => {
  const { world, a, b, c, userB } = await threeApart();
  await visit(b, (client) => say(client, 'Long ago'));
  await visit(a, (client) => say(client, 'For Ben only', { whisperTo: userB }));
  for (const place of [b, c, a]) await visit(place);
  world.time.jump(35 * DAY_MS);
  const invite = await visit(a, async (client) => {
    await say(client, 'Today');
    return client.inviteFragment();
  });
  const { place: d } = await joinApart(world, invite);
  const { place: phone, client: signedIn } = await furtherDevice(b, 'phone');
  await world.time.pass(3_000);
  t.match(signedIn.pool.mailbox, { isOn: true, waitsForKey: true });
  await signedIn.stop();

  await visit(a, () => world.time.pass(10_000));
  t.same(await textsAt(d), ['Long ago', 'Today']);
  await visit(phone, (client) => {
    t.same(client.texts, ['Long ago', 'For Ben only', 'Today']);
    t.notOk(client.pool.mailbox?.waitsForKey);
  });
});

t.test('"My devices" has a mailbox too', async (t) => {
  const { world, a } = await threeApart();
  const { place: phone, client: signedIn } = await furtherDevice(a, 'phone');
  await signedIn.stop();
  await visit(a, async ({ rockpool, ownPool }) => {
    await world.time.settled(rockpool.setMailbox(ownPool.id, true));
    await world.time.settled(rockpool.sendText(ownPool.id, 'Buy bait'));
  });
  t.same(await visit(phone, ({ ownPool }) => textsOf(ownPool)), ['Buy bait']);
});

t.test(
  '[BOX-8] messages go on through renewals, and after the first keys have expired',
  async (t) => {
    const { world, a, b, c } = await threeApart();
    const sent: string[] = [];
    world.cluster.accountsClusterVersion = 3;
    for (let day = 0; day <= 100; day += 20) {
      for (const place of [a, b, c]) {
        sent.push(`${sent.length}`);
        await visit(place, (client) => say(client, sent.at(-1) ?? ''));
      }
      world.time.jump(20 * DAY_MS);
    }
    for (const place of [a, b, c]) t.same(await textsAt(place), sent);
    t.equal(await visit(a, waitingFor), 0);
  },
);

t.test(
  '[BOX-11] what follows an item that has ended is shown, and the gap closes later',
  async (t) => {
    const { world, a, b } = await threeApart();
    await visit(a, (client) => say(client, 'First'));
    world.time.jump(20 * DAY_MS);
    await visit(a, (client) => say(client, 'Second'));
    world.time.jump(15 * DAY_MS);
    t.same(await textsAt(b), ['Second']);
    t.equal(await visit(a, waitingFor), 2);
    t.same(await textsAt(b), ['First', 'Second']);
  },
);

t.test('[BOX-11] items end at the time limit, and the log stays whole', async (t) => {
  const { world, a, b } = await threeApart({ keptDays: 1 });
  await visit(a, (client) => say(client, 'Expires'));
  world.time.jump(0.9 * DAY_MS);
  await visit(a, (client) => say(client, 'Stays'));
  const before = recordsIn(world).length;
  world.time.jump(0.2 * DAY_MS);
  t.ok(recordsIn(world).length < before);
  t.same(await textsAt(b), ['Stays']);
  t.equal(await visit(a, waitingFor), 1, 'its receipt covers the later message');
});

t.test('[BOX-11] an edit ends with its message', async (t) => {
  const { world, a, b } = await threeApart({ keptDays: 1 });
  const id = await visit(a, (client) => say(client, 'Expires'));
  world.time.jump(0.9 * DAY_MS);
  const before = recordsIn(world).length;
  await visit(a, (client) => act(client, (it, pool) => it.editText(pool, id, 'Expires too')));
  const ends = recordsIn(world)
    .slice(before)
    .map(({ endMs }) => endMs - world.time.nowMs());
  t.ok(Math.min(...ends) < 0.2 * DAY_MS);
  world.time.jump(0.2 * DAY_MS);
  t.same(await textsAt(b), []);
});

t.test(
  '[BOX-14] a restored backup writes its new messages again, and calls none delivered',
  async (t) => {
    const restore = async (lost: number, isEmptied: boolean) => {
      const { mailbox, a, b } = await threeApart();
      const backup = a.copy();
      const texts = Array.from({ length: lost }, (_, at) => `Lost ${at}`);
      await visit(a, async (client) => {
        for (const text of texts) await say(client, text);
      });
      await visit(b);
      if (isEmptied) mailbox.restore();
      mailbox.state = 'down';
      await visit(backup, (client) => say(client, 'After the restore'));
      mailbox.state = 'up';
      if (isEmptied) await visit(b);
      for (let round = 0; round < 3; round++) {
        const waiting = await visit(backup, waitingFor);
        if (round === 0) t.equal(waiting, 2);
        await visit(b);
      }
      t.same([...(await textsAt(b))].sort(), ['After the restore', ...texts], `${lost} lost`);
      t.same([...(await textsAt(backup))].sort(), ['After the restore', ...texts]);
    };
    for (const lost of [1, 3])
      for (const isEmptied of [false, true]) await restore(lost, isEmptied);
  },
);

t.test('[BOX-18] a removal keeps what the removed had left a moment before', async (t) => {
  const { world, mailbox, a, b, c, userC } = await threeApart();
  await visit(c, (client) => say(client, 'My last word'));
  mailbox.roundTripMs = 400;
  const owner = a.open();
  await owner.until('it is online', () => owner.view.server.status === 'online');
  await act(owner, (rockpool, poolId) => rockpool.endMembership(poolId, userC));
  await world.time.pass(5_000);
  await owner.stop();
  mailbox.roundTripMs = 0;
  t.same(await textsAt(b), ['My last word']);
});

t.test('a device without the mailbox gets what another one has from the mailbox', async (t) => {
  const { world, a, b, c } = await threeApart();
  await visit(a, (client) => say(client, 'Passed on'));
  await visit(b);
  world.cluster.mailbox.state = 'none';
  t.same(await visit(b, () => textsAt(c)), ['Passed on']);
});

t.test('a mailbox that loses everything gets a record three times a day', async (t) => {
  const { world, mailbox, a } = await threeApart();
  await visit(a, async (client) => {
    const id = await say(client, 'Again');
    const left = [];
    while (left.length < 4) {
      mailbox.restore();
      await world.time.pass(5_000);
      left.push(isUploaded(client, id));
    }
    t.same(left, [true, true, false, false]);
  });
});

t.test(
  '[BOX-12] [BOX-15] in a large pool, a message is one item and needs no status',
  async (t) => {
    useRealCryptography(t);
    const world = new TestWorld();
    const { mailbox } = world.cluster;
    mailbox.state = 'up';
    const [owner, member] = (await writtenMembers(world, 101)).devices;
    if (owner === undefined || member === undefined) throw new Error('the pool has no members');
    await visit(owner, async (client) => {
      // The welcome of an open invite would get a copy.
      for (const { id } of client.pool.invites)
        await act(client, (rockpool, poolId) => rockpool.withdrawInvite(poolId, id));
      await act(client, (rockpool, poolId) => rockpool.setMailbox(poolId, true));
      const before = putsOf(world).length;
      t.ok(isUploaded(client, await say(client, 'To a hundred')));
      t.equal(putsOf(world).length, before + 1);
    });
    t.equal((await textsAt(member)).at(-1), 'To a hundred');
    t.same(
      mailbox.disk.items.filter(({ kind }) => kind === 'status'),
      [],
    );
  },
);

t.test('a pool says that it is updating from its connection until its mail is read', async (t) => {
  const { world, a, b } = await threeApart();
  await visit(a, (client) => say(client, 'Bring boots'));
  world.cluster.mailbox.roundTripMs = 100;
  for (const visitNumber of [1, 2]) {
    const client = b.open();
    const states: boolean[] = [];
    client.rockpool.subscribe(() => {
      const isFetching = client.view.pools[0]?.mailbox?.isFetching === true;
      if (isFetching !== (states.at(-1) ?? false)) states.push(isFetching);
    });
    await world.time.pass(3_000);
    t.same([states, client.texts], [[true, false], ['Bring boots']], `visit ${visitNumber}`);
    await client.stop();
  }
});
