import { once } from 'node:events';
import { chmod, cp, mkdtemp, rename, rm, stat, writeFile } from 'node:fs/promises';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { createRockpool } from '@rockpool/client-core';
import { encodeCbor, FRAME_BYTES_MAX } from '@rockpool/protocol';
import t from 'tap';
import { type WebSocket, WebSocketServer } from 'ws';
import { type DesktopPlatformOptions, openDesktopPlatform } from '../src/index.ts';

const root = t.testdir();
const fresh = () => mkdtemp(join(root, 'agent-'));

function options(dataDirectory: string, origin = 'http://127.0.0.1:1'): DesktopPlatformOptions {
  return {
    dataDirectory,
    origin,
    keyring: undefined,
    passphrases: { ask: async () => 'correct horse battery staple' },
    scryptCost: { costLog2: 4 },
    onStoreFailed: (error) => t.fail(error.message),
  };
}

t.test('a new directory is private, and only one agent can use it at a time', async (t) => {
  const path = join(await fresh(), 'deep', 'down');
  const first = await openDesktopPlatform(options(path));
  t.equal((await stat(path)).mode & 0o777, 0o700);
  await t.rejects(openDesktopPlatform(options(path)), {
    code: 'AGENT_RUNNING',
    message: new RegExp(path),
  });
  await first.platform.store.write([['a', Uint8Array.of(1)]]);
  const made = await first.platform.keys.create('me');
  await first.close();
  const second = await openDesktopPlatform(options(path));
  t.same(await second.platform.store.get('a'), Uint8Array.of(1));
  t.same(await second.platform.keys.load('me'), made);
  await second.close();
});

t.test('a write after close() is refused, and not reported as a disk failure', async (t) => {
  const path = await fresh();
  const { platform, close } = await openDesktopPlatform(options(path));
  const last = platform.store.write([['a', Uint8Array.of(1)]]);
  await close();
  await last;
  const late = platform.store.write([['b', Uint8Array.of(1)]]);
  await t.rejects(late, { message: 'the store is closed' });
  await t.rejects(platform.keys.create('late'), { message: 'the store is closed' });
  const again = await openDesktopPlatform(options(path));
  t.same(await again.platform.store.list(''), [['a', Uint8Array.of(1)]]);
  await again.close();
});

t.test('[CLI-47] a store that was copied back forgets its logs, and no other does', async (t) => {
  const [path, backup, log] = [await fresh(), await fresh(), `log/${'0'.repeat(64)}`];
  const id = new Uint8Array(32);
  const account = encodeCbor({ v: 1, realm: id, user: [0, id], device: id, keys: 'k', expiry: 1 });
  /** Resolves to whether the log was still known. */
  const run = async (at: string, meanwhile?: () => Promise<unknown>) => {
    const { platform, close } = await openDesktopPlatform(options(at));
    const isKnown = (await platform.store.get(log)) !== undefined;
    await platform.store.write([
      ['account', account],
      [log, id],
    ]);
    await meanwhile?.();
    await close();
    return isKnown;
  };
  const copy = (from: string, to: string) => cp(from, to, { recursive: true });
  await run(path);
  t.ok(await run(path, () => copy(path, backup)), 'an ordinary start');
  await rename(path, `${path}-moved`);
  t.ok(await run(`${path}-moved`), 'moved on its disk');
  await copy(backup, path);
  t.notOk(await run(path), 'restored to an empty place');
  t.ok(await run(path, () => rm(backup, { recursive: true }).then(() => copy(path, backup))));
  // Only the marks are copied over it, because LevelDB refuses a mixture of its files.
  const isMark = (from: string) => /(store|state-\d+)$/.test(from);
  await cp(join(backup, 'store'), join(path, 'store'), { recursive: true, filter: isMark });
  t.notOk(await run(path), 'restored over the store');
  t.ok(await run(path), 'only once');
});

t.test('an existing directory becomes private', async (t) => {
  const path = await fresh();
  await chmod(path, 0o755);
  await (await openDesktopPlatform(options(path))).close();
  t.equal((await stat(path)).mode & 0o777, 0o700);
});

t.test('a failed start closes everything that it opened', async (t) => {
  const path = await fresh();
  const file = join(path, 'file');
  await writeFile(file, 'x');
  await t.rejects(openDesktopPlatform(options(file)), { code: 'AGENT_DIRECTORY_UNUSABLE' });
  await t.rejects(openDesktopPlatform(options(path, 'ftp://x')), { name: 'TypeError' });
  const keyless = { ...options(path), passphrases: { ask: async () => undefined } };
  await t.rejects(openDesktopPlatform(keyless), { code: 'AGENT_PASSPHRASE_NEEDED' });
  await (await openDesktopPlatform(options(path))).close();
  const other = { ...options(path), passphrases: { ask: async () => 'another passphrase' } };
  await t.rejects(openDesktopPlatform(other), { code: 'AGENT_PASSPHRASE_WRONG' });
  await (await openDesktopPlatform(options(path))).close();
});

t.test('the start fails if the keys belong to another master key', async (t) => {
  const path = await fresh();
  const first = await openDesktopPlatform(options(path));
  await first.platform.keys.create('me');
  await first.close();
  await rm(join(path, 'master-key'));
  await t.rejects(openDesktopPlatform(options(path)), { code: 'AGENT_KEYS_DAMAGED' });
});

t.test('the engine starts with the desktop platform', async (t) => {
  const { platform, close } = await openDesktopPlatform({
    ...options(await fresh()),
    arrivalFragment: 'x',
  });
  t.equal(platform.arrivalFragment, 'x');
  platform.clearArrival();
  t.equal(platform.arrivalFragment, '');
  t.equal(platform.deviceKind, 'desktop');
  t.equal((await platform.passkeys.capabilities()).usable, true);
  t.equal(await platform.passkeys.register({} as never), 'unavailable');
  t.equal(await platform.passkeys.authenticate({} as never), 'unavailable');
  t.equal(platform.random.bytes(16).length, 16);
  const timer = Promise.withResolvers<void>();
  platform.clock.after(1, () => t.fail('a cancelled timer fires'))();
  platform.clock.after(1, timer.resolve);
  await timer.promise;
  const timers = () => process.getActiveResourcesInfo().filter((it) => it === 'Timeout').length;
  await setImmediate();
  const timersBefore = timers();
  const rockpool = createRockpool(platform);
  const started = Promise.withResolvers<string>();
  const onView = () => {
    if (rockpool.view().stage !== 'starting') started.resolve(rockpool.view().stage);
  };
  rockpool.subscribe(onView);
  onView();
  t.equal(await started.promise, 'signedOut');
  await rockpool.stop();
  await close();
  t.equal(timers(), timersBefore, 'no timer of the engine keeps the process running');
});

t.test('sockets send their origin, and accept only binary frames up to the limit', async (t) => {
  const server = new WebSocketServer({ port: 0, host: '127.0.0.1' });
  t.teardown(() => server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const origin = `http://127.0.0.1:${port}`;
  const { platform, close } = await openDesktopPlatform(options(await fresh(), `${origin}/path`));
  t.equal(platform.sockets.origin, origin);
  const connected = once(server, 'connection');
  const opened = Promise.withResolvers<void>();
  const closed = Promise.withResolvers<number>();
  const frames: Uint8Array[] = [];
  const framed = Promise.withResolvers<void>();
  const socket = platform.sockets.open('/n/2/ws', {
    onOpen: opened.resolve,
    onFrame: (frame) => {
      frames.push(frame);
      framed.resolve();
    },
    onClose: closed.resolve,
  });
  socket.send(Uint8Array.of(9));
  await opened.promise;
  const [peer, request] = (await connected) as [
    WebSocket,
    { url: string; headers: Record<string, string> },
  ];
  t.equal(request.url, '/n/2/ws');
  t.equal(request.headers['origin'], origin);
  t.equal(request.headers['sec-websocket-extensions'], undefined, 'no compression');
  const received = once(peer, 'message');
  socket.send(Uint8Array.of(1, 2));
  t.same([...((await received)[0] as Buffer)], [1, 2]);
  t.equal(socket.bufferedBytes, 0);
  peer.send('text is ignored');
  peer.send(Uint8Array.of(3, 4));
  await framed.promise;
  t.same(
    frames.map((frame) => [...frame]),
    [[3, 4]],
  );
  t.equal(frames[0]?.constructor, Uint8Array);
  peer.send(new Uint8Array(2 * FRAME_BYTES_MAX));
  peer.send(new Uint8Array(2 * FRAME_BYTES_MAX + 1));
  t.equal(await closed.promise, 1006);
  t.equal(frames[1]?.length, 2 * FRAME_BYTES_MAX, 'the longest frame of a node');
  socket.send(Uint8Array.of(5));
  await close();
});

t.test('a socket to a server that does not exist closes', async (t) => {
  const { platform, close } = await openDesktopPlatform(options(await fresh()));
  const closed = Promise.withResolvers<number>();
  const fail = () => t.fail('no server should answer');
  const events = { onOpen: fail, onFrame: fail, onClose: closed.resolve };
  const socket = platform.sockets.open('/ws', events);
  t.equal(await closed.promise, 1006);
  socket.close();
  await close();
});
