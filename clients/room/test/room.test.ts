import { randomBytes } from 'node:crypto';
import { accountId, toHex } from '@rockpool/protocol';
import { appPassId } from '@rockpool/protocol/app';
import { ROOM_MESSAGE_BYTES_MAX } from '@rockpool/protocol/limits';
import { createTestDevice } from '@rockpool/protocol/testing';
import { until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import { join, nodePlatform } from '../src/node.ts';
import { NodeSocket } from '../src/node-socket.ts';
import { readProgramPass } from '../src/program-pass.ts';
import { enterRoom } from '../src/room.ts';
import { ok, startReverseProxy, type TestPass, World, watch } from './kit.ts';

const world = await World.start(3);
const { cluster, owner } = world;
t.teardown(() => world.stop());
t.afterEach(() => world.leaveAll());
const ada = world.pass(owner, { name: 'Ada' });
const ben = await world.admit();
const benPass = world.pass(ben.person, { name: 'Ben' });

async function meet(pass: TestPass, room: string, server = world.address('2')) {
  const [a, b] = [await world.join(ada, room), await world.join(pass, room, server)];
  await Promise.all([a.has(1), b.has(1)]);
  return [a, b] as const;
}

t.test('[APP-8] peers at three nodes meet, and know who is who', async (t) => {
  const [a, b] = await meet(benPass, 'list');
  const tab = await world.join(benPass, 'list', world.address('3'));
  await Promise.all([a.has(2), b.has(2), tab.has(2)]);
  const seen = (by: typeof a, of: typeof a) =>
    by.room.peers.find(({ id }) => id === of.room.self.id);
  t.has(seen(b, a), { name: 'Ada', user: toHex(owner.ref[1]), isOwner: true });
  t.has(seen(a, tab), { name: 'Ben', user: toHex(ben.person.ref[1]), isOwner: false });
  await a.room.send('for one', { to: b.room.self.id });
  await a.room.send({ for: ['all', null] });
  await until('both have it', () => b.messages.length === 2 && tab.messages.length === 1);
  t.same(b.messages, ['for one', { for: ['all', null] }]);
  t.same(tab.messages, [{ for: ['all', null] }]);
  tab.room.leave();
  t.equal(await tab.closed, undefined);
  await a.has(1);
  await t.rejects(a.room.send(1, { to: tab.room.self.id }), { code: 'APP_PEER_LEFT' });
  await t.rejects(tab.room.send(1), { code: 'APP_CLOSED' });
});

t.test('calls in the manner of other libraries are refused, and send nothing', async (t) => {
  const [a, b] = await meet(benPass, 'habits');
  const usage = { code: 'APP_USAGE' };
  const { room } = a;
  for (const target of [room.peers[0], b.room.self.id, room.peers, [], { target: 'x' }])
    await t.rejects(room.send('secret', target as never), { ...usage, message: /\{ to \}/ });
  for (const to of [undefined, null, [undefined]])
    await t.rejects(room.send('secret', { to } as never), usage);
  for (const inner of [new Uint8Array(2), Buffer.of(1), new ArrayBuffer(2), new Map()])
    await t.rejects(room.send({ list: [inner] }), usage);
  const pass = ada.line;
  for (const options of ['lobby', { pass, roomId: 'lobby' }, { pass, iceTransportPolicy: 'turn' }])
    await t.rejects(join(world.address(), options as never), usage);
  t.throws(() => room.on('join', undefined as never), usage);
  await room.send({ at: new Date(0) });
  await until('it has arrived', () => b.messages.length > 0);
  t.same(b.messages, [{ at: '1970-01-01T00:00:00.000Z' }]);
});

t.test('[APP-12] 16 MiB arrive whole and in order, also just before leave()', async (t) => {
  const [a, b] = await meet(benPass, 'large');
  const large = randomBytes(ROOM_MESSAGE_BYTES_MAX);
  await t.rejects(a.room.send(new Uint8Array(large.length + 1)), { code: 'APP_TOO_LARGE' });
  await t.rejects(a.room.send(undefined), { code: 'APP_USAGE' });
  const done: string[] = [];
  await Promise.all([
    a.room.send(large).then(() => done.push('sent')),
    a.room.send(new Uint8Array()),
    new Promise(setImmediate).then(() => done.push('next turn')),
  ]);
  t.same(done, ['next turn', 'sent'], 'send waits for the connection');
  void a.room.send('last');
  a.room.leave();
  await b.has(0);
  t.ok(large.equals(b.messages[0] as Uint8Array));
  t.same(b.messages.slice(1), [new Uint8Array(), 'last']);
});

async function endsWith(t: Test, pass: TestPass, end: () => Promise<unknown>) {
  const [a, b] = await meet(pass, t.name);
  await end();
  t.equal((await b.closed)?.code, 'APP_PASS_ENDED');
  await a.has(0);
  await t.rejects(world.join(pass, 'any', world.address('3')), { code: 'APP_PASS_ENDED' });
}
const endFrame = ({ pass }: TestPass) =>
  ({ type: 'endAppPass', pass: appPassId(pass), expiry: pass.expiry }) as const;

t.test('[APP-2] a pass ends with its membership, and does not return with it', async (t) => {
  const member = await world.admit();
  const pass = world.pass(member.person);
  await endsWith(t, pass, () => world.remove(member.person));
  await world.admit(member);
  await t.rejects(world.join(pass, 'any'), { code: 'APP_PASS_ENDED' });
  await meet(world.pass(member.person), 'back');
});

t.test('a pass ends with its device', async (t) => {
  const { person, client } = ben;
  const { envelope, device } = person.deviceAdd({ device: createTestDevice() });
  await ok(client.statement('user', person.ref, envelope));
  person.append(envelope);
  await endsWith(t, world.pass(person, { signer: device }), () =>
    ok(client.statement('user', person.ref, person.change({ devices: [device.id] }))),
  );
});

t.test('a pass ends with a suspension', async (t) => {
  const { person } = await world.admit();
  const request = { op: 'suspend', account: accountId(person.ref) } as const;
  await endsWith(t, world.pass(person), () => ok(world.client.request({ type: 'admin', request })));
});

t.test('a pass ends with its date', async (t) => {
  const expiry = Date.now() + 600_000;
  const [a, b] = await meet(world.pass(ben.person, { expiry }), 'date');
  const { now } = Date;
  t.teardown(() => Object.assign(Date, { now }));
  Date.now = () => now() + 600_000;
  t.equal((await b.closed)?.code, 'APP_PASS_EXPIRED');
  await a.has(0);
});

t.test('peers drop one whose pass has ended, although it has no socket to be told', async (t) => {
  const pass = world.pass(ben.person, { name: 'Ben' });
  const proxy = await startReverseProxy(cluster.port('2'));
  const [a, b] = await meet(pass, 'deaf', proxy.address);
  proxy.to = undefined;
  proxy.cut();
  await b.room.send('still here');
  await until('it arrives', () => a.messages.length === 1);
  await ok(ben.client.request(endFrame(pass)));
  await a.has(0);
  t.same(a.events, ['join Ben', 'leave Ben']);
});

t.test('[APP-5] a device ends one pass at all nodes, and no pass of another device', async (t) => {
  const pass = world.pass(ben.person);
  await ok(ben.client.request(endFrame(ada)));
  await endsWith(t, pass, () => ok(ben.client.request(endFrame(pass))));
  await cluster.stopNode('3');
  await cluster.startNode('3');
  await cluster.ready();
  await t.rejects(world.join(pass, 'any', world.address('3')), { code: 'APP_PASS_ENDED' });
  await meet(benPass, 'other pass', world.address('3'));
});

t.test('a connection outlasts its node, and the peer goes on at another', async (t) => {
  const proxy = await startReverseProxy(cluster.port('2'));
  const [a, b] = await meet(benPass, 'killed', proxy.address);
  proxy.cut();
  await cluster.stopNode('2');
  proxy.to = cluster.port('3');
  const late = await world.join(world.pass(owner, { name: 'Late' }), 'killed');
  await Promise.all([late.has(2), a.has(2), b.has(2)]);
  t.same(a.events, ['join Ben', 'join Late']);
  t.same(b.events, ['join Ada', 'join Late']);
});

t.test('after a change of network, socket and connection are made anew', async (t) => {
  const { credentials } = await readProgramPass(benPass.line);
  const proxy = await startReverseProxy(cluster.port('3'));
  t.teardown(proxy.cut);
  const server = proxy.address;
  const socket = new NodeSocket(nodePlatform, server);
  const { room, session } = await enterRoom(
    { server, credentials, platform: nodePlatform, room: 'lost' },
    socket,
  );
  t.teardown(() => room.leave());
  const [a, b] = [await world.join(ada, 'lost'), watch(room)];
  await Promise.all([a.has(1), b.has(1)]);
  proxy.mute();
  for (const { connection } of session.peers.values()) connection?.end();
  await until('both have it again', () => a.events.length === 3 && b.events.length === 3);
  t.same(a.events, ['join Ben', 'leave Ben', 'join Ben']);
  t.equal(a.room.peers[0]?.id, room.self.id);
});

t.test('[APP-4] a program needs nothing but its line', async (t) => {
  await t.rejects(join(), { code: 'APP_PASS_INVALID', message: /ROCKPOOL_APP_PASS/ });
  await t.rejects(join({ pass: ada.line.slice(0, -9) }), { code: 'APP_PASS_INVALID' });
  await t.rejects(join('pool.example.org', { pass: ada.line }), { code: 'APP_USAGE' });
  process.env['ROCKPOOL_APP_PASS'] = `${ada.line}\n`;
  const room = await join();
  room.leave();
  t.has(room.self, { name: 'Ada', isOwner: true });
  t.match(room.iceServers, [{ urls: [/^stun:/] }]);
});
