// A node that changes what it sends. It is a proxy in front of a real one.

import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { decodeCbor, encodeCbor, toHex } from '@rockpool/protocol';
import {
  APP_FRAME_BYTES_MAX,
  APP_SOCKET_PATH,
  type AppNodeFrame,
  appFrameSchema,
  appNodeFrameSchema,
} from '@rockpool/protocol/app';
import { createTestDevice, createTestKey, createTestPool } from '@rockpool/protocol/testing';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import WebSocket, { WebSocketServer } from 'ws';
import { cardOf } from './bare-app.ts';
import { APP, newPerson, type TestPass, World } from './kit.ts';

const world = await World.start(1);
const { owner } = world;
const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
await once(server, 'listening');
const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
t.teardown(async () => {
  await world.stop();
  server.close();
});

t.afterEach(() => world.leaveAll());

const seen: Buffer[] = [];
let change = (frame: AppNodeFrame): AppNodeFrame => frame;
let inject = (_frame: AppNodeFrame) => {};
server.on('connection', (outer) => {
  const inner = new WebSocket(world.address() + APP_SOCKET_PATH);
  inject = (frame) => outer.send(encodeCbor(frame));
  outer.on('message', (data: Buffer) => {
    seen.push(data);
    inner.send(data);
  });
  inner.on('message', (data: Buffer) => {
    const frame = decodeCbor(new Uint8Array(data), appNodeFrameSchema, APP_FRAME_BYTES_MAX);
    if (frame.ok) outer.send(encodeCbor(change(frame.value)));
  });
  outer.on('close', () => inner.close());
});

const signalled = () =>
  seen.flatMap((data) => {
    const frame = decodeCbor(new Uint8Array(data), appFrameSchema, data.length);
    return frame.ok && frame.value.type === 'signal' ? [toHex(frame.value.to)] : [];
  });

t.test('[APP-7] [APP-11] a node cannot enter a room', async (t) => {
  const { person: removed } = await world.admit();
  const ofRemoved = world.pass(removed);
  await world.remove(removed);
  const good = world.pass();
  const { room } = await world.join(good, 'room', address);
  // The peer with the lower id offers, so an offer shows that a card was accepted.
  const later = (pass: TestPass, name = 'room') => {
    for (;;) {
      const made = cardOf(pass, name);
      if (toHex(made.id) > room.self.id) return made;
    }
  };
  const forged = {
    'a pass that it has seen, with a key of its own': later({ ...good, key: createTestKey() }),
    'a pass that it has signed itself': later(
      world.pass(owner, { signer: createTestDevice(), device: owner.device.id }),
    ),
    'an account of its own': later(world.pass(newPerson())),
    'a removed member': later(ofRemoved),
    'an expired pass': later(world.pass(owner, { expiry: Date.now() - 1 })),
    'another room': later(good, 'other'),
    'another origin': later(world.pass(owner, { origin: APP })),
    'another pool': later(world.pass(owner, {}, createTestPool(owner))),
  };
  inject({ type: 'peers', up: Object.values(forged).map(({ card }) => card), down: [] });
  for (const honest of [later(good), later(good)]) {
    inject({ type: 'peers', up: [honest.card], down: [] });
    await until('an honest card gets an offer', () => signalled().includes(toHex(honest.id)));
  }
  for (const [what, { id }] of Object.entries(forged))
    t.notOk(signalled().includes(toHex(id)), what);
});

t.test('[APP-10] a node reads no name and no description', async (t) => {
  const pass = world.pass(owner, { name: 'Ada Lovelace' });
  const [a, b] = [
    await world.join(pass, 'secret plans', address),
    await world.join(pass, 'secret plans', address),
  ];
  await Promise.all([a.has(1), b.has(1)]);
  t.notMatch(Buffer.concat(seen).toString('latin1'), /Lovelace|secret plans|fingerprint|candidate/);
});

t.test('[APP-9] chains may come in several answers', async (t) => {
  let answers = 0;
  change = (frame) => {
    if (frame.type !== 'update') return frame;
    answers += 1;
    return { ...frame, pool: frame.pool.slice(0, 1), more: frame.pool.length > 1 ? 1 : 0 };
  };
  const { room } = await world.join(world.pass(), 'pages', address);
  room.leave();
  t.equal(answers, world.pool.state.seq + 1);
});

t.test('a node can neither forge a link nor hide one that the pass names', async (t) => {
  change = (frame) =>
    frame.type === 'update' ? { ...frame, pool: frame.pool.slice(0, -1) } : frame;
  await t.rejects(world.join(world.pass(), 'room', address), { code: 'APP_CHAIN' });
  const invite = world.pool.invite(owner, {
    device: { ...owner.device, sign: createTestKey().sign },
  });
  const chainEntry = { envelope: invite.envelope, time: Date.now() };
  change = (frame) =>
    frame.type === 'update' ? { ...frame, pool: [...frame.pool, chainEntry] } : frame;
  await t.rejects(world.join(world.pass(), 'room', address), {
    code: 'APP_CHAIN',
    message: /signature/,
  });
});
