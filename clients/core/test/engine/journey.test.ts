import { INVITE_LIFE_DEFAULT_MS } from '@rockpool/protocol';
import t from 'tap';
import { FakeAuthenticator, fileOf, TestWorld, twoInAPool } from '../../testing/index.ts';
import { randomBytes } from '../../testing/test-seed.ts';

t.test('two people meet in a pool and write to each other', async (t) => {
  const { world, a, b } = await twoInAPool();
  await a.sendText('hello from a');
  await b.sendText('hello from b');
  await world.time.until('both have both', () => a.texts.length === 2 && b.texts.length === 2);
  t.same(a.texts, b.texts);
  t.equal(b.pool.name, 'Harbour');
  t.equal(a.pool.members.length, 2);
  t.ok(a.pool.members.every((member) => member.online));
  t.same(
    a.pool.entries.map((entry) => entry.kind),
    ['joined', 'text', 'text'],
  );
  t.equal(a.view.arrival.kind, 'none');
  await world.time.until('held', () =>
    a.pool.entries.every((e) => e.kind === 'joined' || e.heldByOthers === 1),
  );
  await a.stop();
  await b.stop();
});

t.test('a used invite says so before a person acts, and lets its member sign in', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  const fragment = await a.inviteFragment();
  const placeC = world.device(new FakeAuthenticator());
  const c = placeC.open(fragment);
  await c.succeeds(c.rockpool.createAccount());
  const late = world.device(placeC.authenticator).open(fragment);
  await world.time.until('refused', () => late.view.arrival.kind === 'broken');
  t.match(late.view.arrival, { reason: /^This invite link has been used already\. .*new one\.$/ });
  await late.succeeds(late.rockpool.signIn());
  t.equal(late.pool.id, a.pool.id);
  t.equal(late.view.arrival.kind, 'none');

  await b.stop();
  const member = placeB.open(await a.inviteFragment());
  await world.time.until('recognised', () => member.view.arrival.kind === 'member');
  t.match(member.view, {
    arrival: { poolId: a.pool.id },
    notices: [{ text: /member .* already/ }],
  });
  for (const client of [a, c, late, member]) await client.stop();
});

t.test('an invite that has expired or is gone says so, with or without an account', async (t) => {
  const { world, a, b } = await twoInAPool();
  const fragment = await a.inviteFragment();
  await a.succeeds(a.rockpool.endMembership(a.pool.id, b.view.me?.userId ?? ''));
  await b.until('it is removed', () => b.view.pools.length === 0);
  const remedy = 'Ask the person who invited you for a new link.';
  const refuses = async (codes: readonly [string, string], message: string, id: string) => {
    const late = world.device(new FakeAuthenticator()).open(fragment);
    await late.until('refused', () => late.view.arrival.kind === 'broken');
    t.match(late.view.arrival, { reason: `${message} ${remedy}` });
    t.equal(await late.failureOf(late.rockpool.createAccount()), codes[0]);
    const accepted = await world.time.settled(b.rockpool.acceptInvite(fragment));
    const wording = { message: [{ id }], remedy: [{ id: 'INVITE_ENDED.remedy' }] };
    t.same(accepted, { ok: false, error: { code: codes[1], message, remedy, wording } });
    await late.stop();
  };
  world.time.jump(INVITE_LIFE_DEFAULT_MS);
  await world.time.pass(60_000);
  await refuses(
    ['CHAIN_EXPIRED', 'CHAIN_EXPIRED'],
    'This invite link has expired.',
    'inviteExpired',
  );
  // The next link drops expired invites.
  await a.inviteFragment();
  await refuses(
    ['INVITE_ENDED', 'CHAIN_UNKNOWN'],
    'This invite link no longer works: it has been used, was withdrawn or has expired.',
    'INVITE_ENDED.message',
  );
  for (const client of [a, b]) await client.stop();
});

t.test('a used, broken or foreign link is reported before any prompt', async (t) => {
  const { world, a, b } = await twoInAPool();
  const fragment = await a.inviteFragment();
  const authenticator = new FakeAuthenticator();
  const c = world.device(authenticator).open(fragment);
  await c.succeeds(c.rockpool.createAccount());
  t.equal(authenticator.prompts, 1, 'one prompt lets a new person in');
  const late = new FakeAuthenticator();
  const d = world.device(late).open(fragment);
  t.equal(await d.failureOf(d.rockpool.createAccount()), 'CHAIN_USED');
  const e = world.device(late).open('not-a-link!');
  await world.time.until('seen', () => e.view.arrival.kind === 'broken');
  t.equal(await e.failureOf(e.rockpool.createAccount()), 'AUTH_ADMISSION');
  t.equal(late.prompts, 0);
  for (const client of [a, b, c, d, e]) await client.stop();
});

t.test('a signed-in person with an invite joins without a prompt', async (t) => {
  const { world, a, placeB, b } = await twoInAPool();
  await b.stop();
  await a.succeeds(a.rockpool.createPool('Second'));
  const second = a.view.pools.find((pool) => pool.name === 'Second');
  const { link } = await a.succeeds(a.rockpool.invite(second?.id ?? ''));
  const prompts = placeB.authenticator.prompts;
  const again = placeB.open(link.slice(link.indexOf('#') + 1));
  await again.succeeds(again.rockpool.acceptInvite());
  t.equal(placeB.authenticator.prompts, prompts);
  t.equal(again.view.pools.length, 2);
  await world.time.until('named', () => again.view.pools.some((pool) => pool.name === 'Second'));
  await again.stop();
  await a.stop();
});

t.test('a person signs in on another device with one prompt and finds everything', async (t) => {
  const { world, placeA, a, b } = await twoInAPool();
  await a.sendText('written before');
  await world.time.until('told', () => b.texts.length === 1);
  const before = placeA.authenticator.prompts;
  const second = world.device(placeA.authenticator).open();
  await second.succeeds(second.rockpool.signIn());
  t.equal(placeA.authenticator.prompts, before + 1);
  await world.time.until('history', () => second.view.pools[0]?.entries.length === 2);
  t.equal(second.view.me?.userId, a.view.me?.userId);
  await world.time.until('named', () => second.view.me?.name === a.view.me?.name);
  await second.sendText('from my phone');
  await world.time.until('everywhere', () => a.texts.length === 2 && b.texts.length === 2);
  const mine = a.pool.entries.filter((entry) => entry.mine && entry.kind === 'text');
  t.equal(mine.length, 2, 'what another own device wrote is mine too');
  for (const client of [a, b, second]) await client.stop();
});

t.test(
  '[CLI-8] messages written while somebody was offline arrive when they are back',
  async (t) => {
    const { world, a, b, placeB } = await twoInAPool();
    await a.sendText('one');
    await world.time.until('told', () => b.texts.length === 1);
    await b.stop();
    await world.time.until('gone', () => a.connectedDevices === 0);
    for (let i = 0; i < 150; i++) await a.sendText(`while away ${i}`);
    t.equal(a.pool.entries.at(-1)?.heldByOthers, 0);
    const again = placeB.open();
    await world.time.until('caught up', () => again.texts.length === 151);
    t.same(again.texts, a.texts);
    t.equal(again.pool.unread, 151);
    again.rockpool.setActivePool(again.pool.id);
    await world.time.until('read', () => again.pool.unread === 0);
    await world.time.until('held', () => a.pool.entries.at(-1)?.heldByOthers === 1);
    await a.stop();
    await again.stop();
  },
);

t.test('after a restart everything is there, even without any server', async (t) => {
  const { world, a, b, placeA, placeB } = await twoInAPool();
  await a.sendText('kept');
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('kept.txt', randomBytes(700_000))));
  await world.time.until('arrived', () => b.files[0]?.transfer.state === 'complete');
  await a.stop();
  await b.stop();
  world.cluster.stopAll();
  const a2 = placeA.open();
  const b2 = placeB.open();
  await world.time.until('restored', () => a2.texts.length === 1 && b2.texts.length === 1);
  t.equal(b2.pool.name, 'Harbour');
  await world.time.until('files', () => b2.files[0]?.transfer.state === 'complete');
  t.same(b2.files[0]?.transfer.sources, [a2.view.me?.name]);
  t.equal(b2.pool.entries.find((entry) => entry.kind === 'text')?.heldByOthers, 1);
  await world.time.until('offline', () => a2.view.server.status === 'offline');
  world.cluster.startAll();
  await world.time.until(
    'together again',
    () => a2.connectedDevices === 1 && b2.connectedDevices === 1,
  );
  await b2.sendText('and on');
  await world.time.until('told', () => a2.texts.length === 2);
  await a2.stop();
  await b2.stop();
});

t.test('[CLI-3] a device whose store was rolled back continues in a new log', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  await a.sendText('one');
  await world.time.pass(3_000);
  const older = placeA.store.copy();
  await a.sendText('two');
  await a.sendText('three');
  await world.time.until('told', () => b.texts.length === 3);
  await a.stop();
  world.cluster.stopAll();
  placeA.store = older;
  const again = placeA.open();
  await world.time.until('restored', () => again.texts.length === 1);
  await again.sendText('written without knowing of two and three');
  world.cluster.startAll();
  await world.time.until('converged', () => again.texts.length === 4 && b.texts.length === 4);
  t.same(again.texts, b.texts);
  await again.sendText('goes on');
  await world.time.until('told', () => b.texts.length === 5);
  await again.stop();
  await b.stop();
});

t.test('names of people and pools are sent as records and survive a restart', async (t) => {
  const { world, a, b } = await twoInAPool();
  await a.succeeds(a.rockpool.renameMe('  Ada\tLovelace ', 400));
  await a.succeeds(a.rockpool.renamePool(a.pool.id, 'Analytical'));
  await a.sendText('by Ada');
  const name = () => b.pool.entries.find((entry) => entry.kind === 'text')?.author.name;
  await world.time.until('told', () => name() === 'Ada Lovelace' && b.pool.name === 'Analytical');
  t.equal(b.pool.members.find((member) => !member.isMe)?.hue, 40);
  t.equal(a.view.me?.name, 'Ada Lovelace');
  const seen = Buffer.concat(world.cluster.seen).toString('latin1');
  for (const secret of ['Lovelace', 'Analytical', 'Harbour', 'by Ada']) {
    t.notOk(seen.includes(secret), 'no server saw a name or a message');
  }
  await a.stop();
  await b.stop();
});

t.test('a device says that another cluster answers, and reads on', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  await a.sendText('kept');
  for (const client of [a, b]) await client.stop();
  const other = world.device(new FakeAuthenticator()).open();
  await world.time.until('online', () => other.view.server.status === 'online');
  t.equal(
    other.view.server.isOtherCluster,
    undefined,
    'a device without an account has no cluster',
  );
  world.cluster.realm.fill(7);
  const again = placeA.open();
  await world.time.until('told', () => again.view.server.isOtherCluster === true);
  t.same(again.texts, ['kept']);
  const { summary } = await again.succeeds(again.rockpool.checkConnection());
  t.match(summary, /^Another Rockpool answers/);
  for (const client of [again, other]) await client.stop();
});

t.test('creating an account takes an admission', async (t) => {
  const world = new TestWorld();
  const a = world.device().open();
  await world.time.until('ready', () => a.view.stage === 'signedOut' && a.view.server.unclaimed);
  t.equal(await a.failureOf(a.rockpool.createAccount()), 'AUTH_ADMISSION');
  t.equal(await a.failureOf(a.rockpool.signIn()), 'PASSKEY_UNAVAILABLE');
  const cancelled = new FakeAuthenticator();
  cancelled.failure = 'cancelled';
  const b = world.device(cancelled).open(world.adminFragment);
  t.equal(await b.failureOf(b.rockpool.createAccount()), 'PASSKEY_CANCELLED');
  cancelled.failure = 'otherHost';
  t.equal(await b.failureOf(b.rockpool.createAccount()), 'PASSKEY_OTHER_HOST');
  t.equal(await b.failureOf(b.rockpool.signIn()), 'PASSKEY_OTHER_HOST');
  world.cluster.stopAll();
  await world.time.until('gone', () => b.view.server.status === 'offline');
  t.equal(await b.failureOf(b.rockpool.createAccount()), 'OFFLINE');
  await a.stop();
  await b.stop();
});
