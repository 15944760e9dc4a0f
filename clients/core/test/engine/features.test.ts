// How features plug into the engine, and what happens when their code or the platform fails.

import t from 'tap';
import { startEngine } from '../../src/engine/actions.ts';
import type { DevicePlugin } from '../../src/engine/feature.ts';
import {
  type AsyncActionResult,
  type Feature,
  onDevice,
  onUse,
  withAccount,
} from '../../src/engine/feature.ts';
import { FEATURES } from '../../src/features.ts';
import { type LogEntry, logLine, type Platform, type Rockpool } from '../../src/index.ts';
import { act, messageAt, restart, say, userOf } from '../../testing/conversation.ts';
import {
  Engine,
  fileOf,
  stopAll,
  TestClient,
  type TestDevice,
  TestWorld,
  twoInAPool,
} from '../../testing/index.ts';

function openWith(
  place: TestDevice,
  features: readonly Feature[],
  changes: Partial<Platform> = {},
) {
  const tab = {};
  const lines: string[] = [];
  const log = { write: (entry: LogEntry) => void lines.push(logLine(entry)) };
  const engine = new Engine({ ...place.platform('', tab), log, ...changes });
  const rockpool = startEngine(engine, features) as Rockpool;
  return { client: new TestClient(place.world, rockpool, tab), lines };
}

t.test('a device without a feature takes part, and passes its records on', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await b.stop();
  const kept = ['sign-in', 'pools', 'messages'];
  const { client: bare } = openWith(
    placeB,
    FEATURES.filter(({ api }) => kept.includes(api.name)),
  );
  await bare.until(
    'it is connected',
    () => bare.view.pools.length === 1 && bare.connectedDevices === 1,
  );
  const id = await say(bare, 'Anybody there?');
  await act(a, (rockpool, poolId) => rockpool.react(poolId, id, '👍', true));
  await say(a, 'a secret', { whisperTo: userOf(bare) });
  await a.succeeds(a.rockpool.createPoll(a.pool.id, { question: 'Go?', options: ['Yes', 'No'] }));
  await world.time.pass(1_000);
  t.same(bare.texts, ['Anybody there?', 'Go?\n1. Yes\n2. No']);
  t.equal(messageAt(bare, id).reactions, undefined);
  t.equal('react' in bare.rockpool, false);
  await a.stop();
  const whole = await restart(bare, placeB);
  t.match(whole.pool.entries.slice(-3), [
    { reactions: [{ emoji: '👍' }] },
    { text: 'a secret' },
    { poll: { question: 'Go?' } },
  ]);
  await whole.stop();
});

t.test('two features cannot have the same action', async (t) => {
  const api = { name: 'twin', actions: { react: onDevice<() => AsyncActionResult>() } };
  const twin = onUse(api, () => Promise.reject(new Error('never loaded')));
  const place = new TestWorld().device();
  t.throws(() => openWith(place, [...FEATURES, twin]), /two features have the action react/);
});

t.test('no account is made while code cannot be loaded, and the next try succeeds', async (t) => {
  const world = new TestWorld();
  let isReachable = false;
  const remote = withAccount({ name: 'remote', actions: {} }, async () => {
    if (!isReachable) throw new TypeError('Failed to fetch');
    return { start: () => ({}) };
  });
  const arrival = { arrivalFragment: world.adminFragment };
  const { client, lines } = openWith(world.device(), [...FEATURES, remote], arrival);
  t.equal(await client.failureOf(client.rockpool.createAccount()), 'CODE_NOT_LOADED');
  t.match(lines, [/^error sign-in: createAccount has failed.*Failed to fetch/]);
  t.equal(world.cluster.users.size, 0);
  isReachable = true;
  await client.succeeds(client.rockpool.createAccount());
  t.equal(client.view.stage, 'signedIn');
  await client.stop();
});

t.test('the cause of an unexpected failure is logged, without content or names', async (t) => {
  const { a, b, placeA } = await twoInAPool();
  await stopAll(a, b);
  const missing = Object.assign(new Error("ENOENT: open '/data/blobs/0a'"), { syscall: 'open' });
  placeA.blobs.write = () => Promise.reject(missing);
  const { client, lines } = openWith(placeA, FEATURES);
  await client.until('it is open', () => client.view.pools.length === 1);
  const offer = () =>
    client.rockpool.offerFile(client.pool.id, fileOf('diary.txt', Buffer.from('dear diary')));
  t.equal(await client.failureOf(offer()), 'DEVICE_FAILED');
  t.equal(await client.failureOf(offer()), 'DEVICE_FAILED');
  const line = "error files: offerFile has failed. Error: ENOENT: open '/data/blobs/0a'";
  t.equal(lines.at(-1), line);
  const report = await client.succeeds(client.rockpool.recentFailures());
  t.equal(report.at(-1)?.replace(/^\S+Z /, ''), `${line} (2 times)`);
  t.notMatch([...lines, ...report].join(), /diary|Harbour/);
  await client.stop();
});

t.test('only a failure of the storage is blamed on the storage', async (t) => {
  const { a, b, placeA } = await twoInAPool();
  await stopAll(a, b);
  const faulty = withAccount({ name: 'faulty', actions: {} }, async () => ({
    start: () => ({ load: () => Promise.reject(new TypeError('x is not a function')) }),
  }));
  const mistaken = openWith(placeA, [...FEATURES, faulty]);
  await mistaken.client.until('it gives up', () => mistaken.client.view.stage === 'blocked');
  t.match(mistaken.client.view.capabilities.blockedBy?.reason, /^An unexpected error/);
  t.match(mistaken.lines, [/^error engine: .* TypeError: x is not a function$/]);
  await mistaken.client.stop();

  placeA.store.list = () => Promise.reject(new Error('EIO'));
  const { client } = openWith(placeA, FEATURES);
  await client.until('it gives up', () => client.view.stage === 'blocked');
  t.match(client.view.capabilities.blockedBy?.reason, /its storage/);
  await client.stop();
});

t.test('when the newest name or picture stops counting, the one before returns', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  const jpeg = (byte: number) => Uint8Array.of(0xff, 0xd8, 0xff, byte);
  const shownAt = ({ pool }: TestClient) => {
    const other = pool.members.find(({ isMe }) => !isMe);
    return [other?.picture, other?.devices[0]?.name];
  };
  await b.succeeds(b.rockpool.renameDevice('First'));
  await act(b, (rockpool) => rockpool.setPicture(jpeg(1)));
  const first = shownAt(a);
  const newest = [
    await world.time.settled(b.openPool.writeSecond('picture', { v: 1, image: jpeg(2) })),
    await world.time.settled(b.openPool.writeSecond('device', { v: 1, name: 'Second' })),
  ];
  await world.time.pass(1_000);
  t.match(shownAt(a), [/^data:/, 'Second']);
  t.not(shownAt(a)[0], first[0]);
  for (const id of newest) await world.time.settled(b.openPool.retract(id));
  await world.time.pass(1_000);
  t.same(shownAt(a), first);
  await b.stop();
  const again = await restart(a, placeA);
  t.same(shownAt(again), first, 'as after a restart');
  await again.stop();
});

t.test('an action that is called during the start waits for it', async (t) => {
  const { a, b, placeB } = await twoInAPool();
  const { id } = b.pool;
  await b.stop();
  const early = placeB.open();
  const [sent, found] = [early.rockpool.sendText(id, 'Early'), early.rockpool.search({})];
  t.same([await early.failureOf(sent), await early.failureOf(found)], ['succeeded', 'succeeded']);
  await stopAll(a, early);
});

t.test(
  'every part that has started is stopped, also during a sign-in or beside a faulty one',
  async (t) => {
    const world = new TestWorld();
    const stopped: string[] = [];
    let stopping: Promise<void> | undefined;
    const partOf = (name: string, plugin: DevicePlugin) =>
      withAccount({ name, actions: {} }, async () => ({ start: () => plugin }));
    const features = [
      partOf('faulty', {
        stop: () => {
          throw new Error('it cannot stop');
        },
      }),
      partOf('slow', {
        load: async () => {
          stopping = client.rockpool.stop();
        },
        stop: () => stopped.push('slow'),
      }),
    ];
    const arrival = { arrivalFragment: world.adminFragment };
    const { client } = openWith(world.device(), [...FEATURES, ...features], arrival);
    void client.rockpool.createAccount();
    await client.until('it stops', () => stopping !== undefined);
    await world.time.settled(stopping!);
    t.same(stopped, ['slow']);
  },
);

t.test(
  'a pool that is still opening when the sign-in ends is not kept for the next one',
  async (t) => {
    const { world, a, b } = await twoInAPool();
    const { engine, openPool } = b;
    await world.time.settled(openPool.close());
    engine.openPools.delete(openPool.id);
    const opening = engine.openPool(openPool.ref);
    engine.endSignIn(engine.account()!);
    await t.rejects(world.time.settled(opening), /signed out/);
    await b.succeeds(b.rockpool.signIn());
    await b.until('the pool is open', () => b.view.pools.length === 1);
    await b.sendText('Back again');
    await a.until('it has arrived', () => a.texts.length === 1);
    t.same(a.texts, ['Back again']);
    await stopAll(a, b);
  },
);

t.test('a line of the log has nothing that an exception quotes', async (t) => {
  const lineOf = (cause: unknown) =>
    logLine({ level: 'warn', source: 's', message: 'Failed.', cause });
  for (const cause of [
    new Error('SyntaxError: Unexpected token \'s\', "{"text": secret\nwords}" is not valid JSON'),
    new TypeError("Cannot read properties of undefined (reading 'secret words')"),
    new Error('outer', {
      cause: new DOMException('Could not create "secret.xlsx"', 'NotFoundError'),
    }),
    new SyntaxError('secret'),
    'secret',
  ])
    t.notMatch(lineOf(cause), /secret|words/);
  const mistake = "Cannot read properties of undefined (reading 'length')";
  t.equal(lineOf(new TypeError(mistake)), `warn s: Failed. TypeError: ${mistake}`);
});
