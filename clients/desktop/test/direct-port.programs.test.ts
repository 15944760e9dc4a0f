// The TLS adapter for direct connections, on loopback.
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { DirectPort, DirectSocket } from '@rockpool/client-core';
import t, { type Test } from 'tap';
import { readDirectPort } from '../src/cli/direct-port-option.ts';
import { HANDSHAKES_PER_ADDRESS_MAX, tlsPort } from '../src/platform/adapters/tls-port.ts';
import { AgentProcess } from '../testing/index.ts';
import { shortDirectory } from './kit/short-directory.ts';

const address = '127.0.0.1';

async function listen(t: Test, port: DirectPort) {
  const key = randomBytes(32);
  const accepted = Promise.withResolvers<DirectSocket>();
  const listener = await port.listen(key, accepted.resolve);
  if (listener === undefined) throw new Error('no port was opened');
  t.teardown(() => listener.close());
  return { target: { address, port: listener.port, key }, listener, accepted: accepted.promise };
}

function dial(target: Parameters<DirectPort['dial']>[0]): Promise<DirectSocket> {
  return new Promise((resolve) => tlsPort({ port: 0 }).dial(target, resolve));
}

function receive(socket: DirectSocket, length: number) {
  const chunks: Buffer[] = [];
  const [all, closed] = [Promise.withResolvers<Buffer>(), Promise.withResolvers<void>()];
  const drained = Promise.withResolvers<void>();
  let received = 0;
  socket.listen({
    onData(chunk) {
      chunks.push(Buffer.from(chunk));
      received += chunk.length;
      if (received >= length) all.resolve(Buffer.concat(chunks));
    },
    onDrained: drained.resolve,
    onClose: closed.resolve,
  });
  return { all: all.promise, closed: closed.promise, drained: drained.promise };
}

function closing(socket: ReturnType<typeof connect>): Promise<void> {
  return new Promise((resolve) => {
    socket.on('error', () => {}).once('close', () => resolve());
    socket.resume();
  });
}

t.test('both ends share an exporter value, and the socket outlives the listening', async (t) => {
  const { target, listener, accepted } = await listen(t, tlsPort({ port: 0 }));
  const content = randomBytes(50 * 60_000);
  const [client, server] = await Promise.all([dial(target), accepted]);
  const [atClient, atServer] = [receive(client, content.length), receive(server, content.length)];
  t.equal(client.exporter.length, 32);
  t.same(client.exporter, server.exporter);
  listener.close();
  const reused = new Uint8Array(60_000);
  for (let at = 0; at < content.length; at += reused.length) {
    reused.set(content.subarray(at, at + reused.length));
    client.write(reused);
    server.write(reused);
  }
  t.equal(client.bufferedBytes, content.length);
  t.ok(content.equals(await atServer.all));
  t.ok(content.equals(await atClient.all));
  await atClient.drained;
  await t.rejects(once(connect(target.port, address), 'connect'), { code: 'ECONNREFUSED' });
  client.close();
  await atServer.closed;
});

t.test('the port answers at whichever address the other side has selected', async (t) => {
  const { target, accepted } = await listen(t, tlsPort({ port: 0 }));
  const sockets = await Promise.all([dial({ ...target, address: '127.0.0.2' }), accepted]);
  t.same(sockets[0].exporter, sockets[1].exporter);
  for (const socket of sockets) socket.close();
});

t.test('small frames for a device that does not read take little memory', async (t) => {
  const { target, accepted } = await listen(t, tlsPort({ port: 0 }));
  const [client, server] = await Promise.all([dial(target), accepted]);
  const large = new Uint8Array(2 ** 16);
  for (let count = 0; count < 256; count++) client.write(large);
  await setImmediate();
  const before = process.memoryUsage().arrayBuffers;
  for (let count = 0; count < 500; count++) {
    client.write(Uint8Array.of(1));
    await setImmediate();
  }
  t.ok(client.bufferedBytes > 500, 'they wait');
  t.ok(process.memoryUsage().arrayBuffers - before < 2 ** 22);
  for (const socket of [server, client]) socket.close();
});

t.test('what is written just before closing arrives', async (t) => {
  const { target, accepted } = await listen(t, tlsPort({ port: 0 }));
  const [client, server] = await Promise.all([dial(target), accepted]);
  const atServer = receive(server, 2);
  client.write(Uint8Array.of(7, 8));
  client.close();
  t.same([...(await atServer.all)], [7, 8]);
  await atServer.closed;
});

t.test('[EXT-3] a socket without the key is never handed over', async (t) => {
  const { target, accepted } = await listen(t, tlsPort({ port: 0 }));
  const stop = tlsPort({ port: 0 }).dial({ ...target, key: randomBytes(32) }, () => {
    t.fail('a wrong key was accepted');
  });
  await closing(connect(target.port, address).end('GET / HTTP/1.1\r\n\r\n'));
  const [client, server] = await Promise.all([dial(target), accepted]);
  t.same(server.exporter, client.exporter, 'the first socket is the one with the key');
  stop();
  client.close();
  server.close();
});

t.test('sockets that do not finish the handshake are limited in number and time', async (t) => {
  const patient = await listen(t, tlsPort({ port: 0, handshakeTimeoutMs: 600_000 }));
  const sockets = [];
  for (let i = 0; i <= HANDSHAKES_PER_ADDRESS_MAX; i++) {
    const socket = connect(patient.target.port, address);
    sockets.push({ socket, closed: closing(socket) });
    await once(socket, 'connect');
  }
  await sockets.at(-1)?.closed;
  t.equal(sockets.filter(({ socket }) => !socket.destroyed).length, HANDSHAKES_PER_ADDRESS_MAX);
  patient.listener.close();
  await Promise.all(sockets.map(({ closed }) => closed));

  const hasty = await listen(t, tlsPort({ port: 0, handshakeTimeoutMs: 20 }));
  await t.resolves(closing(connect(hasty.target.port, address)));
});

t.test('a fixed port serves several attempts, and one that is in use is reported', async (t) => {
  const other = createServer().listen(0, address);
  await once(other, 'listening');
  const fixed = (other.address() as AddressInfo).port;
  const port = tlsPort({ port: fixed, host: address });
  t.equal(await port.listen(randomBytes(32), () => {}), undefined);
  await once(other.close(), 'close');
  const [first, second] = [await listen(t, port), await listen(t, port)];
  t.same([first.target.port, second.target.port], [fixed, fixed]);
  first.listener.close();
  const [client, server] = await Promise.all([dial(second.target), second.accepted]);
  t.same(client.exporter, server.exporter);
  client.close();
  server.close();
});

t.test('the setting is a port, any or off', async (t) => {
  const env = { ROCKPOOL_AGENT_DIRECT_PORT: '7443' };
  t.equal(readDirectPort(undefined, {}), 0);
  t.equal(readDirectPort(undefined, env), 7443);
  t.equal(readDirectPort('any', env), 0);
  t.equal(readDirectPort('Off', env), 'off');
  for (const wrong of ['65536', '-1', '1.5', 'no port']) {
    t.throws(() => readDirectPort(wrong, {}), /--direct-port takes a TCP port/);
  }
  t.throws(() => readDirectPort(undefined, { ROCKPOOL_AGENT_DIRECT_PORT: 'x' }), /ROCKPOOL_AGENT/);
});

t.test('an agent warns at its start if its port is in use, and runs on', async (t) => {
  const other = createServer().listen(0, address);
  await once(other, 'listening');
  const port = String((other.address() as AddressInfo).port);
  const agent = await AgentProcess.on(join(shortDirectory(t), 'agent'));
  const errorsOfRun = async () => {
    agent.errors = '';
    agent.start('--server', `http://localhost:${port}`, '--direct-port', port);
    await agent.event('status');
    await agent.end('SIGTERM');
    return agent.errors;
  };
  other.on('connection', (socket) => socket.destroy());
  t.match(await errorsOfRun(), `TCP port ${port} cannot be opened`);
  await once(other.close(), 'close');
  t.equal(await errorsOfRun(), '');
});
