// The listener for windows, with an engine on a simulated network.

import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { securityHeaders } from '@rockpool/cli';
import type { ActionResult, FileOffer, FileSource } from '@rockpool/client-core';
import { EngineClient } from '@rockpool/client-core/remote';
import { fileOf, MemoryStore, twoInAPool, VirtualTime } from '@rockpool/client-core/testing';
import {
  AGENT_STOPPED_CLOSE_CODE,
  decodePacket,
  encodePacket,
  type Welcome,
  WINDOW_SUBPROTOCOL,
} from '@rockpool/client-core/window';
import { turnUntil } from '@rockpool/system/testing';
import fc from 'fast-check';
import t, { type Test } from 'tap';
import { WebSocket } from 'ws';
import { TOKEN_LIFE_MS } from '../src/features/window/admissions.ts';
import { FRAME_BYTES_MAX } from '../src/features/window/page-server.ts';
import { WindowServer } from '../src/features/window/window-server.ts';

const SERVERS = 'https://pool.example.org';
const { world, a, b } = await twoInAPool();
t.teardown(() => Promise.all([a.stop(), b.stop()]));
const webDirectory = `${t.testdir({
  web: {
    'index.html': '<html lang="en"><link rel="manifest" href="/manifest.webmanifest" /></html>',
    'sw.js': 'worker',
    'licenses.txt': 'licences',
    assets: { 'first.js': 'script' },
  },
  'private.js': 'private',
})}/web`;

async function start(t: Test, store = new MemoryStore()) {
  const clock = new VirtualTime();
  const options = { rockpool: a.rockpool, store, clock, origin: SERVERS, webDirectory };
  const server = await WindowServer.start({ ...options, answerWindow: async () => ({ value: 0 }) });
  t.teardown(() => server.close());
  const { origin, host, port, hostname } = new URL(server.invite().address);
  const token = (fragment?: string) => server.invite(fragment).address.split('=')[1] ?? '';
  const get = async (path: string, headers = {}, method = 'GET') => {
    const sent = request({ hostname, port, path, headers, method }).end();
    const [answer] = (await once(sent, 'response')) as [IncomingMessage];
    return { status: answer.statusCode, headers: answer.headers, body: await text(answer) };
  };
  const connect = async (secret: string, headers: Record<string, string> = { origin }) => {
    const socket = new WebSocket(`ws://${host}/agent`, [WINDOW_SUBPROTOCOL, secret], { headers });
    const client = clientOn(socket);
    await once(socket, 'open');
    return { socket, client, welcome: (await client.call('welcome', [])) as Welcome };
  };
  return { server, clock, origin, port, hostname, token, get, connect };
}

function clientOn(socket: WebSocket): EngineClient {
  const listen = (receive: (packet: never) => void) =>
    void socket.on('message', (data: Buffer) => receive(decodePacket(data) as never));
  const post = (packet: never) => socket.send(encodePacket(packet));
  return new EngineClient({ post, listen, close: () => socket.close() } as never, () => {});
}

/** Lets the simulated time pass while real sockets work. */
async function settled<Result>(call: Promise<unknown>): Promise<Result> {
  let isDone = false;
  const done = call.finally(() => {
    isDone = true;
  });
  await turnUntil(() => isDone || world.time.pass(10).then(() => isDone));
  return (await done) as Result;
}

t.test('the licences are served as text, which a browser shows', async (t) => {
  const { headers, body } = await (await start(t)).get('/licenses.txt');
  t.same([headers['content-type'], body], ['text/plain; charset=utf-8', 'licences']);
});

t.test('a token opens one window, whose key works for reloads', async (t) => {
  const { token, connect, hostname } = await start(t);
  const secret = token('/pools');
  const first = await connect(secret);
  t.equal(hostname, '127.0.0.1');
  t.match(first.welcome, { origin: SERVERS, fragment: '/pools' });
  t.strictSame(first.client.view()?.pools, a.view.pools);
  await t.rejects(connect(secret), /403/);
  const again = await connect(first.welcome.key);
  t.strictSame(again.welcome, { ...first.welcome, fragment: undefined });
});

t.test('a wrong token, an old one and a key of another run are refused', async (t) => {
  const { server, token, connect, clock } = await start(t);
  await t.rejects(connect('0'.repeat(64)), /403/);
  const { address, used } = server.invite();
  await clock.pass(TOKEN_LIFE_MS + 1);
  await t.rejects(connect(address.split('=')[1] ?? ''), /403/);
  t.equal(await used, false);
  const { welcome } = await connect(token());
  await t.rejects(connect(welcome.proof), /403/);
  await t.rejects((await start(t)).connect(welcome.key), /403/);
});

t.test(
  'a socket with another Origin or Host is refused, and does not use up the token',
  async (t) => {
    const { token, connect, origin, port } = await start(t);
    const secret = token();
    for (const other of [
      SERVERS,
      'null',
      'http://127.0.0.1',
      `${origin}0`,
      `http://localhost:${port}`,
    ]) {
      await t.rejects(connect(secret, { origin: other }), /403/, other);
    }
    await t.rejects(connect(secret, {}), /403/);
    await t.rejects(connect(secret, { origin, host: `localhost:${port}` }), /403/);
    await t.resolves(connect(secret));
  },
);

t.test('only the files of the build are served, with the headers of a node', async (t) => {
  const { get, origin, port } = await start(t);
  const page = await get('/');
  t.equal(page.body, '<html data-window lang="en"></html>');
  t.has(page.headers, { ...securityHeaders(origin), 'cache-control': 'no-store' });
  t.equal(page.headers['set-cookie'], undefined);
  t.equal((await get('/assets/first.js')).body, 'script');
  for (const path of ['/sw.js', '/index.html', '/assets', '/../private.js', '/%2e%2e/private.js']) {
    t.equal((await get(path)).status, 404, path);
  }
  t.equal((await get('/assets/first.js', { 'service-worker': 'script' })).status, 403);
  t.equal((await get('/', { origin: SERVERS })).status, 403);
  t.equal((await get('/', { host: `pool.example.org:${port}` })).status, 421);
  t.equal((await get('/', {}, 'POST')).status, 405);
});

t.test('[ENC-3] a frame that is too large or no packet closes only its window', async (t) => {
  const { token, connect } = await start(t);
  const other = await connect(token());
  const frames = [
    [new Uint8Array(FRAME_BYTES_MAX + 1), 1009],
    [encodePacket([1, null] as never), 1007],
    [new Uint8Array(100_000).fill(0x81), 1007],
    [encodePacket([1, { answer: 1, value: Array(2 ** 20).fill({}) }]), 1007],
    ['text', 1007],
  ] as const;
  for (const [frame, code] of frames) {
    const { socket } = await connect(token());
    socket.on('error', () => {}).send(frame);
    t.equal((await once(socket, 'close'))[0], code);
  }
  await t.resolves(other.client.call('welcome', []));
});

t.test('after an update, a window gets the files of the new build', async (t) => {
  const { get } = await start(t);
  writeFileSync(`${webDirectory}/assets/second.js`, 'new');
  await get('/');
  t.equal((await get('/assets/second.js')).body, 'new');
});

t.test('a window cannot stop the engine, sign out or name a path', async (t) => {
  const { token, connect } = await start(t);
  const { client } = await connect(token());
  for (const name of ['stop', 'signOut', 'closeAccount', 'constructor']) {
    await t.rejects(client.call(name, []), /has no function/, name);
  }
  let offered: unknown;
  t.intercept(a.rockpool, 'offerFile', {
    value: (_pool: string, file: unknown) => {
      offered = file;
    },
  });
  await client.call('offerFile', [a.pool.id, { name: 'x', original: { path: 'x' } }]);
  t.strictSame(offered, { name: 'x' });
});

t.test('a file that a window has opened is served in ranges, never as a document', async (t) => {
  const { token, connect, get } = await start(t);
  const { client, socket } = await connect(token());
  const file = fileOf('page.html', new TextEncoder().encode('<b>low water</b>'), 'text/html');
  const offer = await settled<ActionResult<FileOffer>>(client.call('offerFile', [a.pool.id, file]));
  const entryId = offer.ok && offer.value.entryId;
  const opened = await settled<{ value: FileSource }>(
    client.call('openFile', [a.pool.id, entryId]),
  );
  const path = `/files/${opened.value.blobName}`;
  t.has(await get(path), {
    body: '<b>low water</b>',
    headers: { 'content-type': 'application/octet-stream', 'content-disposition': 'attachment' },
  });
  t.has(await get(path, { range: 'bytes=3-5' }), {
    status: 206,
    body: 'low',
    headers: { 'content-range': 'bytes 3-5/16' },
  });
  t.equal((await get(path, { range: 'bytes=16-' })).status, 416);
  t.equal((await get(`/files/${'0'.repeat(64)}`)).status, 404);
  socket.close();
  await once(socket, 'close');
  await connect(token());
  t.equal((await get(path)).status, 404);
});

t.test(
  'a window learns that the agent stops, and its drafts are there after the next start',
  async (t) => {
    const store = new MemoryStore();
    const first = await start(t, store);
    const { client, socket } = await first.connect(first.token());
    for (const change of [['draft', 'später'], ['gone', 'x'], ['gone']])
      await client.call('setValue', change);
    await t.rejects(client.call('setValue', ['large', 'x'.repeat(5_000_000)]), /too large/);
    const [[code]] = await Promise.all([once(socket, 'close'), first.server.close()]);
    t.equal(code, AGENT_STOPPED_CLOSE_CODE);
    const next = await start(t, store);
    t.strictSame((await next.connect(next.token())).welcome.values, { draft: 'später' });
  },
);

t.test('a window gets the present values, and then the changes of other windows', async (t) => {
  const { connect, token } = await start(t);
  const [one, other] = [(await connect(token())).client, (await connect(token())).client];
  const got: unknown[] = [];
  const note = (...args: unknown[]) => void got.push(args);
  await other.call('setValue', ['early', 'x']);
  await t.rejects(one.call('watchValues', [note, 'no function']), /must be a function/);
  await one.call('watchValues', [note, note]);
  await other.call('setValue', ['draft', 'new']);
  await other.call('setValue', ['early']);
  await one.call('setValue', ['own', 'y']);
  t.strictSame(got, [[{ early: 'x' }], ['draft', 'new'], ['early', undefined]]);
});

t.test(
  'packets keep their values and the order of keys, and no bytes make the decoder throw',
  async (t) => {
    const value = {
      z: undefined,
      bytes: new Uint8Array([1, 2]),
      a: [Infinity, 0.1, 2 ** 60, null],
    };
    const decoded = decodePacket(encodePacket([0, { answer: 1, value }]));
    t.strictSame(decoded, [0, { answer: 1, value }]);
    t.equal(JSON.stringify(decoded), JSON.stringify([0, { answer: 1, value }]));
    fc.assert(fc.property(fc.uint8Array(), (bytes) => void decodePacket(bytes)));
  },
);
