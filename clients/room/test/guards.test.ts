import { writeFile } from 'node:fs/promises';
import { join as joinPath } from 'node:path';
import { toHex } from '@rockpool/protocol';
import { APP_PASS_LIFE_MAX_MS, ROOM_PEERS_MAX } from '@rockpool/protocol/limits';
import { createTestKey, createTestPool } from '@rockpool/protocol/testing';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { APP_FRAME_LIMIT } from '../../../server/src/apps/app-socket.ts';
import { RATE_LIMITS } from '../../../server/src/limits/rate-limits.ts';
import { BareApp, NO_QUERY } from './bare-app.ts';
import { APP, newPerson, OTHER_APP, ok, type TestPass, World } from './kit.ts';

const world = await World.start(1);
const { cluster, owner, pool } = world;
t.teardown(() => world.stop());
const ben = await world.admit();
const body = Uint8Array.of(1);

const open = (origin?: string) => new BareApp(world.address(), origin);
async function inside(pass: TestPass, room: string, origin?: string) {
  const app = open(origin);
  const id = await app.enter(pass, room);
  return { app, id, update: await app.next('update') };
}
async function refusalOf(pass: TestPass, origin?: string, nonce?: Uint8Array) {
  const app = open(origin);
  await app.enter(pass, 'room', nonce);
  await until('the node answers', () => app.reason !== undefined || app.frames.length > 0);
  return app.reason ?? 'admitted';
}

t.test('[APP-1] [APP-6] bad passes get coded errors', async (t) => {
  const good = world.pass(owner, { origin: APP });
  const invalid = {
    'changed after signing': { ...good, pass: { ...good.pass, expiry: good.pass.expiry + 1 } },
    'without its key': { ...good, key: createTestKey() },
    'of other servers': world.pass(owner, { realm: new Uint8Array(32) }),
    'signed by another member': world.pass(owner, { signer: ben.person.device }),
    'of nobody': world.pass(newPerson()),
    'for too long': world.pass(owner, { expiry: Date.now() + 2 * APP_PASS_LIFE_MAX_MS }),
  };
  for (const [what, pass] of Object.entries(invalid))
    t.equal(await refusalOf(pass), 'APP_PASS_INVALID', what);
  t.equal(await refusalOf(good, OTHER_APP), 'APP_PASS_INVALID', 'in the page of another origin');
  t.equal(
    await refusalOf(good, APP, new Uint8Array(32)),
    'APP_PASS_INVALID',
    'a proof for another socket',
  );
  t.equal(await refusalOf(world.pass(owner, { expiry: Date.now() - 1 })), 'APP_PASS_EXPIRED');
  t.equal(await refusalOf(good, APP), 'admitted');
});

t.test('an origin that is not allowed learns which setting allows it', async (t) => {
  t.equal(await open('http://localhost:5173').closed, 'APP_ORIGIN');
  const pass = world.pass(owner, { origin: 'https://third.example.org' });
  await t.rejects(world.join(pass, 'room'), {
    code: 'APP_ORIGIN',
    message: /third\.example\.org.*ROCKPOOL_APP_ORIGINS/,
  });
});

t.test('[APP-32] a node tells the approval whether it allows an origin', async (t) => {
  const ask = async (query: string) =>
    (await fetch(`${world.address()}/app-origin${query}`)).json();
  t.same(await ask(`?origin=${encodeURIComponent(APP)}`), { isAllowed: true });
  for (const query of ['?origin=https://third.example.org', '', `?origin=${APP}&origin=${APP}`])
    t.same(await ask(query), { isAllowed: false }, query);
});

t.test('the origin of an app gets neither the socket of a device nor passkeys', async (t) => {
  await t.rejects(cluster.client('1', APP), /the socket closed/);
  t.notOk(cluster.config('1').origins.includes(APP));
});

t.test('[APP-6] a pass opens no conversation and no mailbox', async (t) => {
  const frames = [
    { type: 'watch', pools: [pool.ref] },
    { type: 'tickets', pools: [pool.ref] },
    { type: 'pools' },
    { type: 'fetch', chain: 'user', ref: owner.ref, from: 0, fresh: 0 },
  ];
  for (const frame of frames) {
    const { app } = await inside(world.pass(), frame.type);
    app.send({ ...frame, re: 1 });
    t.equal(await app.closed, 'APP_VERSION', frame.type);
    t.same(app.frames, []);
  }
});

t.test('[APP-8] a pass opens no other pool, and no room of another origin', async (t) => {
  const second = createTestPool(owner);
  await ok(world.client.statement('pool', second.ref, second.genesis));
  t.equal(await refusalOf(world.pass(ben.person, {}, second)), 'APP_PASS_ENDED');
  const pass = world.pass(owner, { origin: APP });
  const first = await inside(pass, 'a');
  const others = [
    await inside(world.pass(owner, { origin: OTHER_APP }), 'a'),
    await inside(world.pass(owner, { origin: APP }, second), 'a'),
    await inside(pass, 'b'),
  ];
  for (const { app } of others) {
    app.send({ type: 'signal', to: first.id, body });
    app.send({ type: 'ping' });
    await app.next('pong');
    t.same(app.frames, []);
  }
  const same = await inside(pass, 'a');
  same.app.send({ type: 'signal', to: first.id, body });
  t.same((await first.app.next('signal')).from, same.id);
  t.match(first.app.frames, [{ type: 'peers', up: { length: 1 } }]);
  t.equal(first.app.frames.length, 1);

  const { app, update } = others[1]!;
  const usersIn = ({ users }: typeof update) => users.map(([ref]) => toHex(ref[1]));
  t.same(usersIn(update), [toHex(owner.ref[1])]);
  const passes = [world.pass(ben.person).pass, world.pass(ben.person, {}, second).pass];
  app.send({
    type: 'sync',
    pool: 1,
    users: [
      [owner.ref[1], 1],
      [ben.person.ref[1], 0],
    ],
    passes,
  });
  t.same(
    usersIn(await app.next('update')),
    [],
    '[APP-9] nor the chain of somebody outside its pool',
  );
});

t.test('[APP-9] the chain of a former member ends where the pool last cites it', async (t) => {
  const { person, client } = await world.admit();
  await world.remove(person);
  await ok(client.statement('user', person.ref, person.deviceAdd().envelope));
  const { update } = await inside(world.pass(), 'former');
  t.equal(update.users.find(([ref]) => toHex(ref[1]) === toHex(person.ref[1]))?.[2].length, 1);
  t.ok(await world.join(world.pass(), 'verified'));
});

t.test('a room takes 16 peers, and a signal has a size', async (t) => {
  const pass = world.pass();
  const all = await Promise.all(Array.from({ length: ROOM_PEERS_MAX }, () => inside(pass, 'full')));
  await t.rejects(world.join(pass, 'full'), { code: 'APP_ROOM_FULL' });
  const { app, id } = all[0]!;
  app.send({ type: 'signal', to: id, body: new Uint8Array(200_000) });
  t.equal(await app.closed, 'APP_TOO_LARGE');
  t.ok(await inside(pass, 'full'));
});

t.test('sockets with passes have rate limits', async (t) => {
  const pass = world.pass(ben.person);
  const flood = await inside(pass, 'flood');
  for (let i = 0; i < 3 * APP_FRAME_LIMIT.burst; i++) flood.app.send({ type: 'ping' });
  t.equal(await flood.app.closed, 'APP_RATE');
  const early = open();
  await early.next('hello');
  early.send({ type: 'sync', ...NO_QUERY });
  t.equal(await early.closed, 'APP_PASS_INVALID');

  await cluster.stopNode('1');
  cluster.allowances = {
    appEntries: { ...RATE_LIMITS.appEntries, points: 2 },
    appReads: { points: 3, seconds: 600 },
    appSignals: { points: 1, seconds: 600 },
  };
  await writeFile(joinPath(cluster.dir, 'web', 'room.js'), 'export {};\n');
  await cluster.startNode('1', { ROCKPOOL_APP_ORIGINS: 'localhost' });
  await cluster.ready();
  const [reader, sender] = [await inside(pass, 'read'), await inside(pass, 'send')];
  t.equal(await refusalOf(world.pass(ben.person)), 'APP_RATE', 'entries, by member');
  t.equal(await refusalOf(world.pass()), 'admitted');
  reader.app.send({ type: 'sync', ...NO_QUERY });
  await reader.app.next('update');
  reader.app.send({ type: 'sync', ...NO_QUERY });
  t.equal(await reader.app.closed, 'APP_RATE', 'reads');
  for (let i = 0; i < 20; i++) sender.app.send({ type: 'signal', to: reader.id, body });
  t.equal(await sender.app.closed, 'APP_RATE', 'signals');
});

t.test('localhost allows all its ports, and any page may load the module', async (t) => {
  t.ok(await open('http://localhost:5173').next('hello'));
  t.equal(await open('https://localhost.example.org').closed, 'APP_ORIGIN');
  const headersOf = async (path: string) =>
    Object.fromEntries((await fetch(world.address() + path)).headers);
  t.has(await headersOf('/room.js'), {
    'access-control-allow-origin': '*',
    'cache-control': 'no-cache',
  });
  t.notOk((await headersOf('/index.html'))['access-control-allow-origin']);
});
