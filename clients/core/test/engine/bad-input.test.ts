// Invalid input from servers, other devices or the own store is refused and changes nothing.

import {
  BLOCK_BYTES,
  type Bytes,
  CHANNEL_FRAME_BYTES_MAX,
  decodeChannelFrame,
  encodeCbor,
  encodeEnvelope,
  FRAME_BYTES_MAX,
  type OpenPoolEnvelope,
  peekPoolStatement,
  type StoredChainEntry,
  toHex,
} from '@rockpool/protocol';
import {
  authorsAmong,
  createTestPerson,
  createTestPool,
  verifyChecks,
} from '@rockpool/protocol/testing';
import t from 'tap';
import { extendPool, type PoolChain } from '../../src/identity/chains/stored-chain.ts';
import { fileOf, type TestClient, type TestWorld, twoInAPool } from '../../testing/index.ts';
import { randomBytes, useRealCryptography } from '../../testing/test-seed.ts';

useRealCryptography(t);

const random = (length: number): Bytes => new Uint8Array(randomBytes(length));

/** Invalid frames, derived from a valid one. */
const invalidFrames = (frame: object, bytesMax: number): readonly (readonly [string, Bytes])[] => [
  ['truncated', encodeCbor(frame).slice(0, -1)],
  ['oversized', new Uint8Array(bytesMax + 1)],
  ['random', random(64)],
];

/** Frames that a newer version may send. */
const newerFrames = (frame: object): readonly Bytes[] => [
  encodeCbor({ ...frame, type: 'dance' }),
  encodeCbor({ ...frame, more: 1 }),
];

const socketOf = (world: TestWorld, client: TestClient) =>
  [...world.cluster.sockets].find(
    ({ device }) => device !== undefined && toHex(device) === client.view.me?.deviceId,
  );

t.test('an invalid frame from a server closes its socket, and nothing else', async (t) => {
  const { world, a, b } = await twoInAPool();
  await a.sendText('before');
  await world.time.until('told', () => b.texts.length === 1);
  await world.time.pass(5_000);
  const peers = world.peers.openCount;
  const hello = encodeCbor({ type: 'nodes', nodes: [] });
  const cases = [
    ...invalidFrames({ type: 'pong', re: 1 }, FRAME_BYTES_MAX),
    ['cut', hello.slice(0, 5)],
  ];
  for (const [name, bytes] of cases as readonly (readonly [string, Bytes])[]) {
    const socket = socketOf(world, a);
    if (socket === undefined) throw new Error('not online');
    const { entries, members } = a.pool;
    socket.pushBytes(bytes);
    await world.time.until('closed', () => !world.cluster.sockets.has(socket));
    await world.time.until('online', () => socketOf(world, a) !== undefined);
    t.same([a.pool.entries, a.pool.members.length], [entries, members.length], name);
    t.equal(world.peers.openCount, peers, 'devices stay connected');
    await world.time.pass(20_000);
  }
  const socket = socketOf(world, a);
  for (const frame of newerFrames({ type: 'nodes', nodes: [] })) socket?.pushBytes(frame);
  await world.time.pass(20_000);
  t.equal(socketOf(world, a), socket, 'a newer server may say more');
  await a.stop();
  await b.stop();
});

/** The link with a changed statement and its original signatures. */
function changedChainEntry(
  chainEntry: StoredChainEntry,
  change: (opened: OpenPoolEnvelope) => object,
): StoredChainEntry {
  const opened = peekPoolStatement(chainEntry.envelope);
  if (!opened.ok) throw new Error(opened.detail);
  const { envelope } = opened.value;
  const statement = encodeCbor({ ...opened.value.statement, ...change(opened.value) });
  return { ...chainEntry, envelope: encodeEnvelope({ ...envelope, link: statement }) };
}

function unsigned(chainEntry: StoredChainEntry): StoredChainEntry {
  const opened = peekPoolStatement(chainEntry.envelope);
  if (!opened.ok) throw new Error(opened.detail);
  const { envelope } = opened.value;
  const sigs = envelope.sigs.map((sig) => ({ ...sig, sig: new Uint8Array(64).fill(1) }));
  return { ...chainEntry, envelope: encodeEnvelope({ ...envelope, sigs }) };
}

const BAD_CHAIN_ENTRIES: readonly (readonly [
  string,
  (chainEntry: StoredChainEntry) => StoredChainEntry,
  string,
])[] = [
  [
    'a wrong previous hash',
    (chainEntry) => changedChainEntry(chainEntry, () => ({ prev: random(32) })),
    'CHAIN_CONFLICT',
  ],
  [
    'a gap',
    (chainEntry) => changedChainEntry(chainEntry, ({ seq }) => ({ seq: seq + 1 })),
    'CHAIN_CONFLICT',
  ],
  [
    'an unknown field',
    (chainEntry) => changedChainEntry(chainEntry, () => ({ more: 1 })),
    'CHAIN_UNKNOWN_KIND',
  ],
  [
    'an unknown kind',
    (chainEntry) => changedChainEntry(chainEntry, () => ({ kind: 'pool.own' })),
    'CHAIN_UNKNOWN_KIND',
  ],
  ['a bad signature', unsigned, 'CHAIN_SIGNATURE'],
  [
    'half of it',
    (chainEntry) => ({ ...chainEntry, envelope: chainEntry.envelope.slice(0, 90) }),
    'CHAIN_MALFORMED',
  ],
];

t.test('an invalid link is refused with a code, and the chain stays unchanged', async (t) => {
  const owner = createTestPerson();
  const pool = createTestPool(owner);
  pool.append(pool.invite(owner).envelope, owner);
  const [genesis, invite] = pool.links;
  const find = authorsAmong(owner);
  const authorAt = async (...[user, head]: Parameters<typeof find>) => find(user, head);
  const verify = async (...[checks]: Parameters<typeof verifyChecks>) => verifyChecks(checks);
  const chain: PoolChain = { ref: pool.ref, entries: [], states: [] };
  t.match(await extendPool(chain, [genesis!], verify, authorAt), { ok: true });
  for (const [name, spoil, code] of BAD_CHAIN_ENTRIES) {
    const refused = await extendPool(chain, [spoil(invite!)], verify, authorAt);
    t.match(refused, { ok: false, code }, name);
    t.equal(chain.entries.length + chain.states.length, 2, name);
  }
  t.match(await extendPool(chain, [invite!], verify, authorAt), { ok: true });
});

t.test('invalid links from a server add no member', async (t) => {
  const { world, a, b } = await twoInAPool();
  let spoil: (chainEntry: StoredChainEntry) => StoredChainEntry = unsigned;
  world.cluster.tamper = (frame, to) => {
    if (to !== socketOf(world, b)) return frame;
    // The links are: genesis, invite and join of the second person, invite of the third person, and this one,
    // the third person's join.
    if (frame.type === 'changed' && frame.link !== undefined && frame.head[0] === 4) {
      return { ...frame, link: spoil(frame.link) };
    }
    if (frame.type !== 'chain' || frame.chain !== 'pool') return frame;
    const isLast = frame.from + frame.links.length === 5;
    return isLast
      ? { ...frame, links: [...frame.links.slice(0, -1), spoil(frame.links.at(-1)!)] }
      : frame;
  };
  const c = world.device().open(await a.inviteFragment());
  await c.succeeds(c.rockpool.createAccount());
  await world.time.until('in', () => a.pool.members.length === 3);
  await world.time.until('said', () =>
    b.view.notices.some(({ text }) => /invalid history/.test(text)),
  );
  for (const [name, spoilAs] of BAD_CHAIN_ENTRIES) {
    spoil = spoilAs;
    socketOf(world, b)?.break();
    await world.time.until('online', () => socketOf(world, b) !== undefined);
    await world.time.pass(5_000);
    t.equal(b.pool.members.length, 2, name);
    t.equal(b.connectedDevices, 1, 'who is no member is not connected');
    const isUnreadable = /version of Rockpool cannot read/.test(b.pool.alarm?.message ?? '');
    t.equal(isUnreadable, name.startsWith('an unknown'), 'the person learns that there is more');
  }
  world.cluster.tamper = (frame) => frame;
  socketOf(world, b)?.break();
  await world.time.until('healed', () => b.pool.members.length === 3 && b.connectedDevices === 2);
  for (const client of [a, b, c]) await client.stop();
});

t.test('an invalid frame from a device closes the connection, and a new one works', async (t) => {
  const { world, a, b } = await twoInAPool();
  const said: string[] = [];
  const frames = invalidFrames({ type: 'ping', time: 1 }, CHANNEL_FRAME_BYTES_MAX);
  for (const [name, bytes] of frames) {
    let invalidatedOnce = false;
    const before = new Set(world.peers.connections.keys());
    world.peers.tamper = (label, frame) => {
      const decoded = label === 'control' ? decodeChannelFrame(frame) : undefined;
      if (invalidatedOnce || !decoded?.ok || decoded.value.type !== 'records') return frame;
      invalidatedOnce = true;
      return bytes;
    };
    said.push(name);
    await a.sendText(name);
    await world.time.until(
      'told',
      () => b.texts.length === said.length && b.connectedDevices === 1,
    );
    t.ok(invalidatedOnce);
    t.same(b.texts, said, 'what was said, once, and nothing else');
    const fresh = [...world.peers.connections].filter(
      ([id, { state }]) => state === 'connected' && !before.has(id),
    );
    t.equal(fresh.length, 2, `${name}: over a new connection`);
  }
  await a.stop();
  await b.stop();
});

t.test('invalid data on the bulk channel does not get into a file', async (t) => {
  const { world, a, b } = await twoInAPool();
  const content = random(BLOCK_BYTES * 4);
  const invalid = [new Uint8Array(0), Uint8Array.of(1), random(11), random(70_000), random(400)];
  world.peers.tamper = (label, frame) => (label === 'bulk' ? (invalid.shift() ?? frame) : frame);
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('x.bin', content)));
  await world.time.until('arrived', () => b.files[0]?.transfer.state === 'complete');
  const opened = await b.succeeds(b.rockpool.openFile(b.pool.id, b.files[0]?.id ?? ''));
  t.same(Buffer.compare(await opened.read(0, content.length), content), 0);
  t.equal(invalid.length, 0);
  await a.stop();
  await b.stop();
});

t.test('a damaged row of the store loses at most its own content', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  await a.sendText('one');
  await b.sendText('two');
  await a.succeeds(a.rockpool.renameMe('Ada', 40));
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('x.bin', random(BLOCK_BYTES + 1))));
  await world.time.until('there', () => b.files[0]?.transfer.state === 'complete');
  await world.time.pass(5_000);
  await b.stop();
  const sound = placeB.store.copy();
  const damage: readonly ((row: Bytes) => Bytes)[] = [
    (row) => row.slice(0, row.length >> 1),
    (row) => row.map((byte, i) => (i === row.length >> 1 ? byte ^ 0x41 : byte)),
  ];
  t.ok(sound.rows.size > 10, `${sound.rows.size} rows`);
  for (const [key, row] of sound.rows) {
    for (const [kind, spoil] of damage.entries()) {
      placeB.store = sound.copy();
      placeB.store.rows.set(key, spoil(row));
      const again = placeB.open();
      await world.time.until('open', () => again.view.stage !== 'starting');
      await world.time.pass(3_000);
      t.not(again.view.stage, 'blocked', `${key} ${kind}`);
      t.ok(
        again.texts.every((text) => text === 'one' || text === 'two'),
        `${key} ${kind}`,
      );
      await again.stop();
    }
  }
  await a.stop();
});
