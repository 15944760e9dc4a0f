import { BLOCK_BYTES, toHex } from '@rockpool/protocol';
import { decodePush } from '@rockpool/protocol/push';
import { createTestSubscription } from '@rockpool/protocol/testing';
import t from 'tap';
import type { PoolRules } from '../../src/index.ts';
import { decoded, wrappedKeysSchema } from '../../src/mailbox/forms.ts';
import { deliveryStatus } from '../../src/pool/delivery/delivery-status.ts';
import { DAY_MS, joinApart, textsAt, threeApart, visit } from '../../testing/apart.ts';
import { withoutDefaults } from '../../testing/defaults.ts';
import type { FakeMailbox } from '../../testing/fake-mailbox.ts';
import { contentHash, hashOf, offer, transferOf, untilComplete } from '../../testing/files.ts';
import { Club } from '../../testing/losses/club.ts';
import { BACKUP_POOL_LIMITS } from '../../testing/mailbox/memory-backups.ts';
import { fileOf, type TestClient, type TestDevice } from '../../testing/test-client.ts';
import { randomBytes, useRealCryptography } from '../../testing/test-seed.ts';

// These tests turn the backup on themselves, some of them after messages were written.
withoutDefaults(t);

const listed = ({ disk }: FakeMailbox, kind = 'records') =>
  disk.items.filter((it) => it.kind === kind && !it.isDeleted);
const acquire = (isOn: boolean) => (it: TestClient) =>
  it.succeeds(it.rockpool.setBackup(it.pool.id, isOn));
const say = (text: string) => async (it: TestClient) =>
  (await it.succeeds(it.rockpool.sendText(it.pool.id, text))).entryId ?? '';
const retract = (id: string) => (it: TestClient) =>
  it.succeeds(it.rockpool.retract(it.pool.id, id));
const errorAt = (place: TestDevice) => visit(place, ({ pool }) => pool.backup?.error);
/** Long enough to show in the size of an item. */
const LONG = 'x'.repeat(20_000);
const hasLong = (backup: FakeMailbox) =>
  listed(backup).some(({ data }) => data.length > LONG.length);

async function backedUp(rules: Partial<PoolRules> = {}) {
  const all = await threeApart(rules);
  await visit(all.a, acquire(true));
  await visit(all.b);
  // From now on, only the backup carries anything.
  all.mailbox.state = 'full';
  all.mailbox.restore();
  return { ...all, backup: all.mailbox.backup };
}

t.test('[BKP-7] only an owner turns it on, and nothing is uploaded before', async (t) => {
  const { mailbox, a, b, c } = await threeApart();
  await visit(b, say('early'));
  t.equal(
    await visit(b, (it) => it.failureOf(it.rockpool.setBackup(it.pool.id, true))),
    'POOL_OWNERS_ONLY',
  );
  await visit(b, (it) =>
    it.world.time.settled(it.openPool.writeSecond('setting', { v: 1, key: 'backup', value: 'on' })),
  );
  mailbox.backup.restore({ items: [], switches: mailbox.disk.switches });
  await visit(a, (it) => it.succeeds(it.rockpool.setMailbox(it.pool.id, false)));
  t.same(mailbox.backup.disk.items, []);
  await visit(a, acquire(true));
  mailbox.restore();
  await visit(c, ({ pool, texts }) => {
    t.match(pool, { backup: { isOn: true }, mailbox: { isOn: true } });
    t.same(texts, ['early'], "the owner's device has uploaded another member's history");
  });
  await visit(a, acquire(false));
  await visit(c);
  mailbox.backup.restore();
  await visit(c, say('later'));
  t.same(mailbox.backup.disk.items, [], 'a server that forgets the switch gets nothing');
});

t.test(
  '[BKP-8] [BKP-12] after two years a newcomer gets the history, and a file when it is opened',
  async (t) => {
    const { world, a, b } = await backedUp();
    const content = new Uint8Array(randomBytes(2.5 * BLOCK_BYTES));
    await visit(b, say('long ago'));
    const id = await visit(b, (it) => offer(it, fileOf('crab.jpg', content, 'image/jpeg')));
    for (let days = 0; days < 730; days += 28) {
      await world.time.pass(28 * DAY_MS);
      await visit(a);
    }
    const { place } = await joinApart(world, await visit(a, (it) => it.inviteFragment()));
    t.match(await visit(place, ({ pool }) => pool.backup), { waitsForKey: true });
    await visit(a);
    await visit(place, async (it) => {
      t.same([it.texts, it.pool.backup], [['long ago'], { isOn: true, files: [id] }]);
      t.match(transferOf(it, id), { state: 'waiting', bytesHeld: 0 });
      await it.succeeds(it.rockpool.fetchFile(it.pool.id, id));
      await untilComplete(it, id);
      t.equal(await contentHash(it, id), hashOf(content));
    });
  },
);

t.test('[BKP-20] a device uploads again what the backup has lost', async (t) => {
  const { mailbox, b } = await backedUp();
  const content = new Uint8Array(randomBytes(2.5 * BLOCK_BYTES));
  await visit(b, say('kept'));
  await visit(b, (it) => offer(it, fileOf('crab.jpg', content, 'image/jpeg')));
  await visit(b);
  const places = (kind: string) => {
    const items = mailbox.backup.disk.items.filter((it) => it.kind === kind && !it.isDeleted);
    const placesOf = ({ name, from, to }: (typeof items)[number]) =>
      Array.from({ length: to - from }, (_, at) => `${toHex(name)} ${from + at}`);
    return [...new Set(items.flatMap(placesOf))].sort();
  };
  for (const kind of ['file', 'records']) {
    const before = places(kind);
    mailbox.backup.lose((name) => name.includes(`/${kind}/`) && /\/0-[\d-]+$/.test(name));
    t.notSame(places(kind), before);
    await visit(b);
    t.same(
      before.filter((it) => !places(kind).includes(it)),
      [],
      kind,
    );
  }
});

t.test('the files of an import reach the backup, although they make no push', async (t) => {
  const { b, c } = await backedUp();
  const content = new Uint8Array(randomBytes(1000));
  const { entryId } = await visit(b, (it) =>
    it.succeeds(it.rockpool.offerFile(it.pool.id, fileOf('a', content), { isUnpushed: true })),
  );
  await visit(c, async (it) => {
    await it.succeeds(it.rockpool.fetchFile(it.pool.id, entryId));
    await untilComplete(it, entryId);
    t.equal(await contentHash(it, entryId), hashOf(content));
  });
});

t.test(
  '[BKP-9] a message is there half a second after it was sent from a sleeping pool',
  async (t) => {
    const { world, mailbox, a, c } = await threeApart();
    a.poolsSleep = true;
    await visit(a, acquire(true));
    const phone = a.open();
    await world.time.pass(60_000);
    t.notOk(phone.engine.openPools.has(phone.pool.id), 'the pool sleeps');
    mailbox.roundTripMs = 100;
    await phone.sendText('last words');
    await world.time.pass(500);
    await phone.losePower();
    mailbox.restore();
    t.same(await textsAt(c), ['last words']);
  },
);

t.test('[BKP-9] [BKP-10] single messages are merged, and the newest come back first', async (t) => {
  const { world, mailbox, backup, b, c } = await backedUp();
  const texts = Array.from({ length: 320 }, (_, at) => `text ${at}`);
  const before = listed(backup).length;
  await visit(b, async (it) => {
    for (const text of texts) {
      await it.sendText(text);
      await world.time.pass(20);
    }
  });
  t.ok(listed(backup).length - before < 16, `${listed(backup).length - before} further items`);
  mailbox.roundTripMs = 100;
  const reader = c.open();
  await reader.until('the newest is there', () => reader.texts.includes('text 319'));
  t.notOk(reader.texts.includes('text 200'));
  await world.time.pass(3_000);
  t.same(reader.texts, texts);
  await reader.stop();
});

for (const who of ['a', 'b'] as const) {
  t.test(
    `[BKP-11] a deletion by ${who === 'a' ? 'an owner' : 'its author'} takes out only that message`,
    async (t) => {
      const { backup, ...people } = await backedUp();
      backup.state = 'down';
      const ids = [await visit(people.b, say(LONG))];
      await visit(people.b, say('stays'));
      backup.state = 'up';
      ids.push(await visit(people.b, (it) => offer(it, fileOf('a.txt', Uint8Array.of(1)))));
      t.same([hasLong(backup), listed(backup, 'file').length], [true, 1]);
      await visit(people[who], async (it) => {
        backup.state = 'down';
        for (const id of ids) await retract(id)(it);
      });
      backup.state = 'up';
      await visit(people[who]);
      t.same([hasLong(backup), listed(backup, 'file')], [false, []]);
      t.same(await textsAt(people.c), ['stays']);
    },
  );
}

t.test('[BKP-7] a new time limit hides what is older, and keeps the rest', async (t) => {
  const { world, backup, a, b, c } = await backedUp();
  await visit(b, say(LONG));
  await world.time.pass(10 * DAY_MS);
  await visit(b, say('young'));
  await visit(a, (it) => it.succeeds(it.rockpool.setRules(it.pool.id, { keptDays: 7 })));
  const sizes: number[] = [];
  backup.lie = (item) => {
    sizes.push(item.data.length);
    return [item];
  };
  await visit(c, (it) => t.same([it.texts, it.openPool.logs.logsWithLoose()], [['young'], []]));
  t.ok(Math.max(...sizes) < LONG.length);
});

t.test('[BKP-8] a removed member gets no later key, and a late one no earlier key', async (t) => {
  const { world, backup, a, c, userC } = await backedUp({ history: 'sinceJoining' });
  const idAt = (place: TestDevice) => visit(place, ({ view }) => view.me?.deviceId ?? '');
  const [owner, removed] = [await idAt(a), await idAt(c)];
  await visit(a, (it) => it.succeeds(it.rockpool.endMembership(it.pool.id, userC)));
  await visit(a, say(LONG));
  const { place } = await joinApart(world, await visit(a, (it) => it.inviteFragment()));
  await visit(a, say('welcome'));
  t.same(await textsAt(place), ['welcome']);
  const keyOf = ({ name }: { name: Uint8Array }) => toHex(name.subarray(0, 16));
  const keys = listed(backup)
    .filter(({ data }) => data.length > LONG.length)
    .map(keyOf);
  const grants = listed(backup, 'key')
    .filter((it) => keys.includes(keyOf(it)))
    .flatMap(({ data }) => decoded(data, wrappedKeysSchema)?.grants ?? []);
  const hasGrant = (device: string) => grants.some(([id]) => device.startsWith(toHex(id)));
  t.same([owner, removed, await idAt(place)].map(hasGrant), [true, false, false]);
});

t.test(
  'a backup that is full, down, absent or emptied is named, holds up no mail, and is filled later',
  async (t) => {
    const { world, mailbox, backup, a, b, c } = await backedUp();
    mailbox.state = 'up';
    for (const state of ['full', 'down', 'none'] as const) {
      backup.state = state;
      await visit(a, say(state));
      await visit(b, ({ texts, pool }) =>
        t.same([texts.at(-1), pool.mailbox?.error], [state, undefined]),
      );
      t.equal(await errorAt(a), state === 'none' ? 'absent' : state);
    }
    backup.state = 'up';
    await visit(b, async (it) => {
      t.equal(it.pool.backup?.error, undefined);
      backup.restore();
      await it.sendText('emptied');
      await world.time.pass(15_000);
      t.equal(it.pool.backup?.error, 'emptied');
    });
    mailbox.restore();
    t.same(await textsAt(c), ['full', 'down', 'none', 'emptied']);
  },
);

t.test('[BKP-3] a limit that no operator can raise is told apart from a quota', async (t) => {
  const { backup, a } = await backedUp();
  const { files } = BACKUP_POOL_LIMITS;
  t.teardown(() => Object.assign(BACKUP_POOL_LIMITS, { files }));
  Object.assign(BACKUP_POOL_LIMITS, { files: 1 });
  await visit(a, (it) => offer(it, fileOf('a.txt', Uint8Array.of(1))));
  t.equal(await errorAt(a), 'atLimit');
  Object.assign(BACKUP_POOL_LIMITS, { files });
  backup.quotas.poolBytes = 1;
  t.equal(await errorAt(a), 'filesFull');
});

t.test('[BKP-10] a lying backup forges nothing, and is named', async (t) => {
  const { backup, b, c } = await backedUp();
  await visit(b, say('true'));
  const lies: readonly FakeMailbox['lie'][] = [
    () => [],
    (item) => [{ ...item, data: item.data.map((byte, at) => byte ^ Number(at === 40)) }],
    (item) => [{ ...item, from: item.from + 1, to: item.to + 1 }],
  ];
  for (const lie of lies) {
    backup.lie = (item) => (item.kind === 'records' ? lie(item) : [item]);
    await visit(c, ({ texts, pool }) => t.same([texts, pool.backup?.error], [[], 'faulty']));
  }
  backup.lie = (item) => [item];
  await visit(c, ({ texts, pool }) => t.same([texts, pool.backup?.error], [['true'], undefined]));
});

t.test('[BKP-5] an owner undoes what a thief has taken out', async (t) => {
  const { backup, a, b, c } = await backedUp();
  await visit(b, say('precious'));
  const id = await visit(b, (it) => offer(it, fileOf('a.txt', Uint8Array.of(1))));
  await visit(b, retract(await visit(b, say(LONG))));
  const junk = listed(backup, 'file').map((it) => ({ ...it, data: Uint8Array.of(0) }));
  const taken = backup.disk.items.map((it) => ({ ...it, isDeleted: true }));
  backup.restore({ ...backup.disk, items: [...taken, ...junk] });
  await visit(a, acquire(false));
  await visit(a, acquire(true));
  t.same(await textsAt(c), []);
  await visit(a, (it) => it.succeeds(it.rockpool.repairBackup(it.pool.id)));
  t.notOk(hasLong(backup), 'what its author has deleted is taken out again');
  await visit(a, (it) => it.succeeds(it.rockpool.repairBackup(it.pool.id)));
  t.notOk(hasLong(backup), 'also if this device has known the deletion before');
  await visit(c, async (it) => {
    t.same(it.texts, ['precious']);
    await it.succeeds(it.rockpool.fetchFile(it.pool.id, id));
    await untilComplete(it, id);
  });
});

t.test('[BKP-7] a chat takes the backup over, and "My devices" has its own', async (t) => {
  const { mailbox, backup, a, userB } = await backedUp();
  mailbox.state = 'up';
  await visit(a, async (it) => {
    const { poolId } = await it.succeeds(it.rockpool.startChat(it.pool.id, userB));
    await it.succeeds(it.rockpool.setBackup(it.ownPool.id, true));
    for (const id of [poolId, it.ownPool.id]) await it.succeeds(it.rockpool.sendText(id, LONG));
    await it.world.time.pass(1_000);
    const pools = new Set(listed(backup).map(({ pool }) => pool));
    t.same([pools.has(poolId), pools.has(it.ownPool.id)], [true, true]);
  });
});

t.test(
  '[BKP-7] the view tells a pool that nobody has decided on from one that is kept off the server',
  async (t) => {
    const { a, b } = await threeApart();
    b.poolsSleep = true;
    const later = async (it: TestClient) => it.world.time.pass(120_000).then(() => it.pool.backup);
    t.equal(await visit(b, later), undefined);
    await visit(a, (it) => it.succeeds(it.rockpool.setMailbox(it.pool.id, false)));
    t.same(await visit(b, later), { isOn: false });
  },
);

t.test('[BKP-11] a deletion does not wait for room, and the rest returns with it', async (t) => {
  const { backup, a, b, c } = await backedUp();
  backup.state = 'down';
  const id = await visit(b, say(LONG));
  await visit(b, say('stays'));
  backup.state = 'up';
  await visit(b);
  backup.state = 'full';
  await visit(a, retract(id));
  t.notOk(hasLong(backup));
  backup.state = 'up';
  await visit(a);
  t.same(await textsAt(c), ['stays']);
});

t.test(
  "[BKP-7] an owner's empty device that has no key does not lift the time limit",
  async (t) => {
    const { world, backup, a } = await backedUp({ keptDays: 7 });
    await visit(world.device(a.authenticator), (it) => it.succeeds(it.rockpool.signIn()));
    t.equal(backup.requests.filter(({ name }) => name === 'limit').length, 1);
  },
);

t.test('[BKP-10] removing a lost phone at once keeps what only the backup has', async (t) => {
  const club = new Club();
  const [ada, ben] = [club.device(), club.device()];
  await club.found({ Ada: ada, Ben: ben }, { hasBackup: true });
  const lost = await club.visit(ada, async (it) => {
    await it.sendText('from the lost phone');
    return it.view.me?.deviceId ?? '';
  });
  club.mailbox.restore();
  club.mailbox.roundTripMs = 3_000;
  await visit(club.device(ada.authenticator), async (it) => {
    await it.succeeds(it.rockpool.signIn());
    await it.succeeds(it.rockpool.shutOutDevice(lost));
    await club.world.time.pass(120_000);
  });
  club.mailbox.roundTripMs = 0;
  club.mailbox.restore();
  for (const place of [club.device(ada.authenticator), club.device(ben.authenticator)])
    await club.visit(place, ({ texts, pool }) =>
      t.same([texts, pool.backup], [['from the lost phone'], { isOn: true }]),
    );
});

t.test('[BKP-7] it gets nothing while the mailbox is off, and the rest afterwards', async (t) => {
  const { mailbox, a, b } = await threeApart();
  const setMailbox = (isOn: boolean) =>
    visit(a, (it) => it.succeeds(it.rockpool.setMailbox(it.pool.id, isOn)));
  const isStored = () =>
    mailbox.backup.disk.items.some(({ data }) => Buffer.from(data).includes('meanwhile'));
  await visit(a, acquire(true));
  await setMailbox(false);
  const error = await visit(b, (it) => it.sendText('meanwhile').then(() => it.pool.backup?.error));
  t.same([error, isStored()], ['paused', false]);
  await setMailbox(true);
  await visit(b);
  t.ok(isStored());
});

t.test('[PUSH-15] a subscription that only the backup still has gets its push', async (t) => {
  useRealCryptography(t);
  const { world, mailbox, a, b } = await threeApart();
  await visit(a, (it) => it.succeeds(it.rockpool.setBackup(it.pool.id, true)));
  const { endpoint, key, auth } = createTestSubscription('https://push.example/send/b');
  await visit(b, (it) =>
    it.succeeds(it.rockpool.setPushSubscription({ endpoint, key, auth, zone: 'UTC' })),
  );
  await world.time.pass(40 * DAY_MS);
  mailbox.roundTripMs = mailbox.backup.roundTripMs = 100;
  const sender = a.open();
  await sender.until('the pool is open', () => sender.view.pools.length > 0);
  await sender.succeeds(sender.rockpool.sendText(sender.pool.id, 'The season starts'));
  await world.time.pass(5_000);
  const pushes = world.cluster.notify.pushes.filter((it) => it.endpoint === endpoint);
  t.same([pushes.length, sender.pool.unpushed ?? []], [1, []]);
  await sender.stop();
});

for (const last of ['message', 'edit'])
  t.test(`[PUSH-15] a late push does not replace that of a newer ${last}`, async (t) => {
    useRealCryptography(t);
    const { world, mailbox, a, b } = await threeApart();
    await visit(a, acquire(true));
    const { endpoint, key, auth, decrypt } = createTestSubscription('https://push.example/send/b');
    await visit(b, (it) =>
      it.succeeds(it.rockpool.setPushSubscription({ endpoint, key, auth, zone: 'UTC' })),
    );
    mailbox.roundTripMs = 100;
    mailbox.backup.state = 'silent';
    const sender = a.open();
    await sender.until('the pool is open', () => sender.view.pools.length > 0);
    await say('At six')(sender);
    const edited = last === 'edit' && (await say('Sorry')(sender));
    // The mailbox brings the subscription now, while the backup is still awaited.
    await world.time.pass(2_000);
    const text = 'Sorry, at five';
    if (edited) await sender.succeeds(sender.rockpool.editText(sender.pool.id, edited, text));
    else await say(text)(sender);
    await world.time.pass(60_000);
    const told = world.cluster.notify.pushes
      .filter((it) => it.endpoint === endpoint)
      .map(({ body }) => decodePush(decrypt(body) ?? new Uint8Array())?.message)
      .map((it) => [it?.text, it?.count]);
    t.same(told, [[text, 2]]);
    t.same(sender.pool.unpushed ?? [], []);
    await sender.stop();
  });

t.test('a backed-up message does not count as unsent when its mail has ended', async (t) => {
  const { world, a } = await threeApart();
  await visit(a, acquire(true));
  const id = await visit(a, say('the first week'));
  const markOf = (it: TestClient) => {
    const entry = it.pool.entries.find((entry) => entry.id === id);
    return entry?.kind === 'text' ? deliveryStatus(entry, it.pool)?.state : 'missing';
  };
  t.equal(await visit(a, async (it) => markOf(it)), 'left');
  world.time.jump(35 * DAY_MS);
  t.equal(await visit(a, async (it) => markOf(it)), undefined);
});

t.test('[BKP-4] a message that is uploaded with a newer one still ends in time', async (t) => {
  const { world, backup, a } = await backedUp({ keptDays: 7 });
  backup.state = 'down';
  await visit(a, say(LONG));
  const writtenMs = world.time.nowMs();
  await world.time.pass(DAY_MS / 8);
  await visit(a, say('three hours later'));
  backup.state = 'up';
  await visit(a);
  const long = listed(backup).filter(({ data }) => data.length > LONG.length);
  t.equal(long.length, 1);
  t.ok(
    long.every((it) => it.to - it.from > 1),
    'both messages are in one item',
  );
  t.ok(long.every((it) => Math.abs((it.writtenMs ?? 0) - writtenMs) <= DAY_MS / 24));
});
