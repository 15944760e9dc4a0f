// Handing things over nearby, on loopback and without discovery, which the journey `nearby` tries.

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { connect, createServer } from 'node:tls';
import { furtherDevice, stopAll, twoInAPool } from '@rockpool/client-core/testing';
import t, { type Test } from 'tap';
import { handshake, type Self } from '../src/features/nearby/greeting.ts';
import { chooseReceiver } from '../src/features/nearby/nearby-send.ts';
import { parseAddress } from '../src/features/nearby/nearby-task.ts';
import { ownDevice } from '../src/features/nearby/own-receiver.ts';
import { type Receiving, startReceiver } from '../src/features/nearby/receiver.ts';
import { type Sending, sendNearby } from '../src/features/nearby/send-nearby.ts';
import { NearbyConnection, OPEN_KEY, TLS } from '../src/features/nearby/wire.ts';
import { temporaryPath } from '../src/platform/saving/temporary-files.ts';
import { runCommand } from '../testing/index.ts';

const address = '127.0.0.1';

async function listen(t: Test, more: Partial<Receiving> = {}) {
  const directory = t.testdir();
  const ended = Promise.withResolvers<unknown>();
  const { port, close } = await startReceiver({
    ...{ self: { name: 'Ben' }, directory, host: address, onSaved() {} },
    onEnd: (_from, { error }) => ended.resolve(error),
    ...more,
  });
  t.teardown(close);
  return { port, close, ended: ended.promise, files: () => readdirSync(directory) };
}

function send(port: number, more: Partial<Sending> = {}) {
  const item = {
    kind: 'file',
    name: '../a.txt',
    size: 2,
    read: async () => new Uint8Array(2),
  } as const;
  return sendNearby(
    { address, port },
    {
      ...{ self: { name: 'Ada' }, items: [item], signal: new AbortController().signal },
      ...{ confirm: async () => true, onProgress() {}, onSaved() {}, ...more },
    },
  );
}

const everybody = { onStranger() {}, onGuessing() {}, confirm: async () => true };

/** Passes everything on, with a TLS connection of its own to each side. */
async function inBetween(t: Test, port: number): Promise<number> {
  const server = createServer({ ...TLS, pskCallback: () => OPEN_KEY }, (socket) => {
    const pskCallback = () => ({ psk: OPEN_KEY, identity: 'rockpool' });
    const onward = connect({
      ...TLS,
      host: address,
      port,
      pskCallback,
      checkServerIdentity: () => undefined,
    });
    for (const end of [socket, onward]) end.on('error', () => {});
    socket.pipe(onward).pipe(socket);
  });
  await once(server.listen(0, address), 'listening');
  t.teardown(() => server.close());
  return (server.address() as AddressInfo).port;
}

t.test('two commands without an account hand over a text, a file and a folder', async (t) => {
  const dir = t.testdir({ photos: { 'a b.txt': 'a', empty: {} } });
  const content = randomBytes(2_500_000);
  writeFileSync(join(dir, 'big.bin'), content);
  symlinkSync('../big.bin', join(dir, 'photos', 'link'));
  const options = { cwd: dir, env: { ROCKPOOL_AGENT_DATA: join(dir, 'none') }, input: 'y\n' };
  const waiting = Promise.withResolvers<string>();
  const receiving = runCommand(['nearby', 'receive', '--into', 'in', '--listen', `${address}:0`], {
    ...options,
    onErrors: (errors) => waiting.resolve(/send FILE --to (\S+)/.exec(errors)?.[1] ?? ''),
  });
  const to = ['--to', await waiting.promise, '--name', 'Ada'];
  const sent = await runCommand(
    ['nearby', 'send', 'big.bin', 'photos', '--text', 'Hi\n\ta  b', ...to],
    options,
  );
  const received = await receiving;
  t.same([sent.code, received.code], [0, 0], sent.errors + received.errors);
  t.equal(received.out, 'Hi\n\ta  b\nin/big.bin\nin/photos\n');
  t.match(received.errors, /Ada wants to send.*They offer a text and 2 more items, 2.5 MB/s);
  t.match(sent.errors, /^Skipped: photos\/link /);
  const digitsIn = (text: string) => /\d{3} \d{3}/.exec(text)?.[0];
  t.ok(digitsIn(sent.errors) !== undefined && digitsIn(sent.errors) === digitsIn(received.errors));
  t.ok(readFileSync(join(dir, 'in', 'big.bin')).equals(content));
  t.same(readdirSync(join(dir, 'in'), { recursive: true }).sort(), [
    ...['big.bin', 'photos', 'photos/a b.txt', 'photos/empty'],
  ]);
});

t.test('[NEAR-3] nothing is saved unless both say yes', async (t) => {
  let offers = 0;
  const { port, files } = await listen(t, {
    strangers: { ...everybody, confirm: async () => ++offers > 1 },
  });
  await t.rejects(send(port, { confirm: async () => false }), { code: 'NEARBY_DECLINED' });
  t.equal(offers, 0, 'not even the name of the file has left');
  await t.rejects(send(port), { code: 'NEARBY_DECLINED' });
  t.same(files(), []);
  await send(port);
  t.match(files(), [/^[^/]*a\.txt$/]);
});

t.test('[NEAR-1] somebody in between makes the digits differ', async (t) => {
  const digits: string[] = [];
  const { port } = await listen(t, {
    strangers: { ...everybody, onStranger: (other) => digits.push(other.digits) },
  });
  await send(await inBetween(t, port), { confirm: async (other) => digits.push(other.digits) > 0 });
  t.equal(new Set(digits).size, 2);
});

t.test('[NEAR-2] own devices need no yes; other people and a go-between are refused', async (t) => {
  const { a, b, placeA } = await twoInAPool();
  const { client: second } = await furtherDevice(placeA);
  await a.until('it knows the new device', () => a.view.me?.devices.length === 2);
  const selfOf = ({ engine, rockpool }: typeof a): Self => {
    return { name: 'claimed', device: ownDevice(engine.platform, rockpool) };
  };
  const { port, files } = await listen(t, { self: selfOf(a) });
  const confirm = () => Promise.reject(new Error('nobody must be asked'));
  await send(port, { self: selfOf(second), confirm });
  t.equal(files().length, 1);
  await t.rejects(send(port, { self: selfOf(b) }), { code: 'NEARBY_OWN_ONLY' });
  const passedOn = send(await inBetween(t, port), { self: selfOf(second) });
  await t.rejects(passedOn, { code: 'NEARBY_OWN_ONLY' });
  await stopAll(a, b, second);
});

t.test('a file that changes while it is sent leaves nothing behind', async (t) => {
  const { port, ended, files } = await listen(t, { strangers: everybody });
  const read = async (_: number, length: number) => new Uint8Array(length);
  const item = {
    kind: 'file',
    name: 'a',
    size: 3_000_000,
    read,
    isUnchanged: async () => false,
  } as const;
  await t.rejects(send(port, { items: [item] }), { code: 'SEND_CHANGED' });
  t.match(await ended, { code: 'NEARBY_BROKEN' });
  t.same(files(), []);
});

t.test('a receiver that cannot save tells the sender at once', async (t) => {
  const { port } = await listen(t, { strangers: everybody, directory: '/dev/null/none' });
  const read = async (_: number, length: number) => new Uint8Array(length);
  const items = [{ kind: 'file', name: 'a', size: 10 ** 12, read } as const];
  await t.rejects(send(port, { items }), { code: 'NEARBY_NOT_SAVED' });
});

t.test('[NEAR-4] a receiver is chosen by its name, and equal names need an address', (t) => {
  const at = (name: string, last: number, isOpen = true) => ({
    name,
    address: `192.0.2.${last}`,
    port: 9,
    isOpen,
  });
  const all = [at('Büro', 1, false), at('Büro', 1), at('Büro 2', 2), at('pi', 3), at('pi', 4)];
  t.equal(chooseReceiver(all, 'buro'), all[1]);
  t.equal(chooseReceiver(all.slice(0, 2)), all[1]);
  for (const typed of ['', 'b', 'pi'])
    t.throws(() => chooseReceiver(all, typed), { code: 'NEARBY_SEVERAL' });
  t.equal(chooseReceiver([at('192.0.2.4', 9), ...all], '192.0.2.4'), all[4]);
  t.throws(() => chooseReceiver([at('192.0.2.4', 9)], '192.0.2.4'), { code: 'NEARBY_NOBODY' });
  t.throws(() => chooseReceiver(all, 'x'), { code: 'NEARBY_NOBODY' });
  t.end();
});

t.test('an address with a port may be a host name', async (t) => {
  t.same(parseAddress('desk-2.lan:4000'), { address: 'desk-2.lan', port: 4000 });
  t.same(parseAddress('[::1]:4000'), { address: '::1', port: 4000 });
  for (const typed of ['desk', '1.2.3:4000', '[desk]:4000', 'desk:70000'])
    t.equal(parseAddress(typed), undefined, typed);
});

t.test('a directory that cannot be used is refused before anybody sends', async (t) => {
  const listening = ['--listen', `${address}:0`, '--timeout', '5', '--data', t.testdir()];
  const { code, errors } = await runCommand([
    'nearby',
    'receive',
    '--into',
    '/dev/null/in',
    ...listening,
  ]);
  t.equal(code, 1);
  t.match(errors, /^[^\n]*SAVE_FAILED\)\n$/);
});

t.test('a sender without an input is not told that somebody has said no', async (t) => {
  const { port } = await listen(t, { strangers: everybody });
  const to = ['--to', `${address}:${port}`, '--data', join(t.testdirName, 'none')];
  const { code, errors } = await runCommand(['nearby', 'send', '--text', 'Hi', ...to]);
  t.equal(code, 1);
  t.match(errors, /NEARBY_NO_ANSWER/);
});

t.test('the question to the sender ends when the receiver leaves', async (t) => {
  const { port, close } = await listen(t, { strangers: everybody });
  const confirm = async (_other: unknown, over: AbortSignal) => {
    await Promise.all([once(over, 'abort'), close()]);
    return false;
  };
  await t.rejects(send(port, { confirm }), { code: 'NEARBY_BROKEN' });
});

t.test('a receiver deletes the incomplete file of one that was killed', async (t) => {
  const directory = t.testdir({ 'kept.txt': '' });
  writeFileSync(temporaryPath(directory).replace(`-${process.pid}-`, '-99999999-'), 'a part');
  const { close } = await startReceiver({
    self: { name: 'Ben' },
    directory,
    host: address,
    onSaved() {},
    onEnd() {},
  });
  await close();
  t.same(readdirSync(directory), ['kept.txt']);
});

t.test('a name that is not UTF-8 keeps its bytes', async (t) => {
  const { port } = await listen(t, { strangers: everybody });
  const read = async () => new Uint8Array(1);
  await send(port, { items: [{ kind: 'file', name: 'café', isNameDecoded: true, size: 1, read }] });
  t.same(readdirSync(t.testdirName, 'buffer'), [Buffer.from('café', 'latin1')]);
});

async function dial(port: number): Promise<NearbyConnection> {
  const pskCallback = () => ({ psk: OPEN_KEY, identity: 'rockpool' });
  const socket = connect({
    ...TLS,
    host: address,
    port,
    pskCallback,
    checkServerIdentity: () => undefined,
  });
  await once(socket, 'secureConnect');
  return new NearbyConnection(socket);
}

async function offerByHand(port: number): Promise<NearbyConnection> {
  const wire = await dial(port);
  await handshake(wire, 'sender', { name: 'Eve' });
  await wire.send('ask');
  await wire.receive('listening');
  await wire.send('offer', { count: 1, size: 1, first: 'photo.jpg', kind: 'file' });
  return wire;
}

t.test('[NEAR-1] after ten greetings whose digits nobody saw, no stranger is served', async (t) => {
  let warnings = 0;
  const { port } = await listen(t, { strangers: { ...everybody, onGuessing: () => warnings++ } });
  for (let count = 0; count < 10; count++) {
    const wire = await dial(port);
    await wire.send('commit', { commit: '' });
    await wire.receive('hello');
    wire.abort();
  }
  await t.rejects(send(port), { code: 'NEARBY_BUSY' });
  t.equal(warnings, 1);
});

t.test('[NEAR-3] another file than the accepted one is not saved', async (t) => {
  const { port, files } = await listen(t, { strangers: everybody });
  const wire = await offerByHand(port);
  await wire.receive('accepted');
  await wire.send('item', { kind: 'file', name: 'setup.exe', size: 1 });
  await t.rejects(wire.receive('saved'), { code: 'NEARBY_NOT_SAVED' });
  t.same(files(), []);
  wire.abort();
});

t.test('the question to the receiver ends when the sender leaves', async (t) => {
  const asked = Promise.withResolvers<void>();
  const confirm = (_other: unknown, _offer: unknown, over: AbortSignal) => {
    asked.resolve();
    return once(over, 'abort').then(() => false);
  };
  const { port, ended } = await listen(t, { strangers: { ...everybody, confirm } });
  const wire = await offerByHand(port);
  await asked.promise;
  wire.abort();
  t.match(await ended, { code: 'NEARBY_BROKEN' });
});
