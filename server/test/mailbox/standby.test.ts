// Two real mailboxes, whose choice the test makes in place of the nodes.

import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { connect } from 'node:net';
import type { MailboxItem } from '@rockpool/protocol/mailbox';
import { until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import { freeTcpPort } from '../../src/launcher/free-ports.ts';
import { readMailboxSizes } from '../../src/mailbox/settings.ts';
import { KEYS_PER_PAGE } from '../../src/mailbox/standby/changes.ts';
import { PeerTransport } from '../../src/mailbox/standby/peer-transport.ts';
import { openRoleFile } from '../../src/mailbox/standby/role-file.ts';
import { type RunningMailbox, startMailbox } from '../../src/mailbox/start-mailbox.ts';
import { deviceOf, item as kept } from './backup-kit.ts';
import { Caller, DAY_MS, id, item, needing, part, testMailbox } from './kit.ts';

const secret = 's'.repeat(32);

async function machines(t: Test) {
  const { node, options } = await testMailbox(t);
  let term = 2;
  const machine = async (name: string) => {
    const [dataDir, address] = [`${options.dataDir}/${name}`, `127.0.0.1:${await freeTcpPort()}`];
    const { backup } = readMailboxSizes({}, { data: dataDir });
    const logged: string[] = [];
    let running: RunningMailbox | undefined;
    t.teardown(() => running?.stop());
    const origin = () => `http://127.0.0.1:${running?.port}`;
    return {
      ...{ dataDir, address, origin },
      start: async (more = {}) => {
        logged.length = 0;
        running = await startMailbox({
          ...options,
          logSink: (line) => void logged.push(line),
          dataDir,
          backup,
          peer: { address, secret },
          ...more,
        });
      },
      stop: () => running?.stop(),
      choose: () => {
        const { id } = openRoleFile(dataDir, address);
        logged.length = 0;
        node.more = { others: [], choice: { term: ++term, id, address } };
      },
      serves: () =>
        until(`${name} serves`, () => logged.some((it) => it.includes('is the active one'))),
      logs: (words: string) =>
        until(`${name} logs ${words}`, () => logged.some((it) => it.includes(words))),
      hasCopy: () =>
        until(`${name} is in step`, async () => (await fetch(`${origin()}/readyz?copy`)).ok),
      device: (pool = id(100)) => deviceOf(new Caller(origin(), node.ticket(1, { pool }))),
      objects: () =>
        readdirSync(dataDir, { recursive: true, encoding: 'utf8' })
          .filter((path) => /^backup.v1.*(\d-\d+|deleted.\d+)$/.test(path))
          .sort(),
    };
  };
  const [a, b] = [await machine('a'), await machine('b')];
  a.choose();
  await a.start();
  await b.start();
  const inStep = (count: number) =>
    until(
      'both have the same objects',
      () => a.objects().length === count && String(a.objects()) === String(b.objects()),
    );
  return { a, b, inStep, node };
}
type Machine = Awaited<ReturnType<typeof machines>>['a'];

const mailAt = async ({ device }: Machine) =>
  (await device().mail.ask('look', {})).streams.flatMap(({ ranges }) => ranges);
const file = (from: number) => item(from, from + 1, { kind: 'file' });
const blocksOf = ({ dataDir }: Machine) => readdirSync(`${dataDir}/blocks`);

t.test('[STBY-4] a successor has the mail, and what it drops stays dropped', async (t) => {
  const { a, b } = await machines(t);
  await b.hasCopy();
  const leave = ({ device }: Machine, ...items: MailboxItem[]) =>
    device().mail.status('put', { items });
  t.equal(await leave(b, item(0, 1), item(2, 3), file(7)), 200);
  t.same(blocksOf(b), blocksOf(a), 'the standby has the file before the answer');
  await a.stop();
  await b.stop();
  await b.start();
  const held = leave(b, item(5, 6));
  b.choose();
  t.equal(await held, 200, 'a request waits for the takeover');
  t.equal(String(await mailAt(b)), '0,1,2,3,5,6,7,8');
  const read = await b.device().mail.ask('read', { parts: [part(1, { kind: 'file' })] });
  t.same(read.items, [[0, 7, 8, file(7).data]]);

  await b.device().mail.status('drop', { parts: [part(1, { to: 1 }), part(1, { kind: 'file' })] });
  await a.start();
  await a.hasCopy();
  t.same(blocksOf(a), []);
  await b.stop();
  a.choose();
  await a.serves();
  t.equal(String(await mailAt(a)), '2,3,5,6', 'the returning machine has replaced its mail');

  await b.start();
  await b.hasCopy();
  await Promise.all([a.stop(), b.stop()]);
  await b.start({ peer: undefined });
  await leave(b, item(8, 9));
  await b.stop();
  await b.start();
  t.equal(
    String(await mailAt(b)),
    '2,3,5,6,8,9',
    'a cluster shrinks to a standby, and grows again',
  );
});

t.test('[STBY-4] a standby copies more than a page of items, and a switch', async (t) => {
  const { a, b } = await machines(t);
  await b.stop();
  const { mail } = a.device();
  const count = KEYS_PER_PAGE + 64;
  for (let from = 0; from < count; from += 16) {
    const items = Array.from({ length: 16 }, (_, at) => item(from + at, from + at + 1));
    await mail.ask('put', { items });
  }
  const switched = { on: 1, setting: new Uint8Array(32).fill(3) } as const;
  t.equal(await mail.status('switch', switched), 200);
  await b.start();
  await b.hasCopy();
  await a.stop();
  b.choose();
  await b.serves();
  t.same(await mailAt(b), [[0, count]]);
  t.same((await b.device().mail.ask('look', {})).switch, switched);
});

t.test('[STBY-6] a mailbox that has lost mail empties no standby', async (t) => {
  const { a, b } = await machines(t);
  await b.hasCopy();
  await a.device().mail.status('put', { items: [file(7)] });
  const idOf = ({ dataDir, address }: Machine) => openRoleFile(dataDir, address).id;
  const former = idOf(a);
  await a.stop();
  rmSync(`${a.dataDir}/blocks`, { recursive: true });
  await a.start();
  t.not(idOf(a), former, 'the nodes no longer take it for the chosen one');
  b.choose();
  await b.serves();
  await a.hasCopy();
  t.equal(blocksOf(a).length, 1);

  await b.stop();
  cpSync(b.dataDir, `${b.dataDir}-snapshot`, { recursive: true });
  await b.start();
  await b.serves();
  await a.hasCopy();
  for (const from of [10, 12, 14]) await b.device().mail.status('put', { items: [file(from)] });
  await b.stop();
  rmSync(b.dataDir, { recursive: true });
  renameSync(`${b.dataDir}-snapshot`, b.dataDir);
  const setBack = idOf(b);
  await b.start();
  await until('the machine that was set back makes way', () => idOf(b) !== setBack);
  t.equal(blocksOf(a).length, 4);
});

t.test('[STBY-9] a returning mailbox hands over its mail and its drops', async (t) => {
  const { a, b } = await machines(t);
  const ask = ({ device }: Machine, name: 'put' | 'drop', body: object, pool = 100) =>
    device(id(pool)).mail.ask(name, body as never);
  await b.hasCopy();
  await ask(a, 'put', { items: [item(0, 1), item(2, 3)] });
  await b.stop();
  const status = item(20, 21, { kind: 'status' });
  await ask(a, 'put', { items: [item(4, 5), item(6, 7), item(8, 9), file(11), status] });
  await ask(a, 'drop', { parts: [part(1, { to: 1 })] });
  await ask(a, 'put', { items: [file(1)] }, 101);
  await a.stop();
  b.choose();
  await b.start();
  await b.serves();
  const newer = item(8, 9, { data: Uint8Array.of(7) });
  await ask(b, 'put', { items: [item(6, 7), newer] });
  await ask(b, 'drop', { parts: [part(1, { from: 6, to: 7 })] });
  for (const on of [0, 1] as const)
    await b.device(id(101)).mail.ask('switch', { on, setting: Uint8Array.of(on) });
  await a.start();
  await a.hasCopy();
  for (const [active, other] of [
    [b, a],
    [a, b],
  ] as const) {
    t.equal(String(await mailAt(active)), '2,3,4,5,8,9,11,12');
    const parts = [part(1, { from: 8 }), part(1, { kind: 'file' })];
    const { items } = await active.device().mail.ask('read', { parts });
    t.same(
      items.map(([, , , data]) => data),
      [newer.data, file(11).data],
    );
    t.same((await active.device(id(101)).mail.ask('look', {})).streams, [], 'it was switched off');
    t.equal(blocksOf(active).length, 1);
    if (active === a) break;
    await active.stop();
    other.choose();
    await other.serves();
  }
});

t.test(
  '[STBY-6] a flipped byte is mended from the other copy, and counted without one',
  async (t) => {
    const { a, b, node } = await machines(t);
    await b.hasCopy();
    await a.device().mail.ask('put', { items: [file(7)] });
    const pathAt = (machine: Machine) => `${machine.dataDir}/blocks/${blocksOf(a)[0]}`;
    const [here, there] = [pathAt(a), pathAt(b)];
    const good = readFileSync(here);
    const flip = (path: string) => writeFileSync(path, good.with(0, good[0]! ^ 1));
    const isMended = (path: string) => () => existsSync(path) && readFileSync(path).equals(good);
    const read = async () =>
      (await a.device().mail.ask('read', { parts: [part(1, { kind: 'file' })] })).items;
    const damaged = () => node.beats.get(a.address)?.damaged;

    flip(here);
    t.same(await read(), [], 'no device gets the damaged bytes');
    await until('the standby has handed it over', async () => (await read()).length === 1);
    t.same(await read(), [[0, 7, 8, file(7).data]]);

    await b.stop();
    flip(there);
    await b.start();
    await until('the scrub of the standby has fetched it', isMended(there));

    await b.hasCopy();
    for (const path of [here, there]) flip(path);
    await read();
    await until('neither keeps it', () => blocksOf(a).length + blocksOf(b).length === 0);
    await until('the nodes hear of it', () => damaged() === 1);
  },
);

t.test('[STBY-6] a mailbox whose log has a gap makes way, and gets its mail back', async (t) => {
  const { a, b } = await machines(t);
  await b.hasCopy();
  for (const from of [0, 2, 4]) await a.device().mail.ask('put', { items: [item(from, from + 1)] });
  await a.stop();
  const dir = `${a.dataDir}/mailbox.leveldb`;
  const log = `${dir}/${readdirSync(dir).find((name) => name.endsWith('.log'))}`;
  const bytes = readFileSync(log);
  writeFileSync(log, bytes.with(bytes.indexOf(id(100)), 0));
  await a.start();
  await a.logs('has lost mail');
  a.choose();
  await a.serves();
  await until('the standby has handed it over', async () => (await mailAt(a)).length === 3);
  t.equal(String(await mailAt(a)), '0,1,2,3,4,5');
});

t.test('[STBY-5] an erased object does not come back, also after months', async (t) => {
  const { a, b, inStep } = await machines(t);
  const values = (byte: number) => kept(0, 1, { kind: 'values', data: Uint8Array.of(byte) });
  await a.device(id(1)).put(values(1));
  await inStep(1);
  for (const [byte, laterMs] of [
    [2, 0],
    [3, 70 * DAY_MS],
  ] as const) {
    await b.stop();
    await a.device(id(1)).put(values(byte));
    const current = a.objects();
    const later = { nowMs: () => Date.now() + laterMs };
    await a.stop();
    await Promise.all([a.start(later), b.start(later)]);
    await b.hasCopy();
    t.same([a.objects(), b.objects()], [current, current]);
    t.equal(existsSync(`${b.dataDir}/backup/set-aside`), laterMs > 0);
  }
});

t.test('[STBY-4] a full standby gives up files, but nothing that was replaced', async (t) => {
  const { a, b, inStep } = await machines(t);
  const values = (byte: number) => kept(0, 1, { kind: 'values', data: Uint8Array.of(byte) });
  await b.hasCopy();
  await a.device(id(1)).put(values(1));
  await a.device().mail.ask('put', { items: [item(0, 1), file(7)] });
  await inStep(1);
  await b.stop();
  const before = b.objects();
  await a.device(id(1)).put(values(2));
  await a.device().mail.ask('put', { items: [item(0, 2)] });
  await a.device().mail.ask('drop', { parts: [part(1, { kind: 'file' })] });
  await b.start({ freeMin: needing(1e15) });
  await b.logs('the disk has no room');
  t.same([b.objects(), blocksOf(b)], [before, []]);
  await a.stop();
  b.choose();
  await b.serves();
  t.same(await mailAt(b), [[0, 1]]);
});

t.test(
  '[STBY-7] a standby says so while the active mailbox has no space for its objects',
  async (t) => {
    const { a, b, inStep, node } = await machines(t);
    const says = (hasSurplus: number) =>
      until(
        `b says ${hasSurplus}`,
        () => node.beats.get(b.address)?.copy?.hasSurplus === hasSurplus,
      );
    await a.device().put(kept(0, 1));
    await inStep(1);
    await says(0);
    await Promise.all([a.stop(), b.stop()]);
    rmSync(`${a.dataDir}/backup`, { recursive: true });
    await Promise.all([a.start({ freeMin: needing(1e15) }), b.start()]);
    await says(1);
    await b.hasCopy();
    await a.stop();
    await a.start();
    await says(0);
    t.same(await a.device().data(), [[0, 1]]);
  },
);

t.test('[STBY-3] a replaced mailbox that cannot write still passes requests on', async (t) => {
  const { a, b } = await machines(t);
  await b.hasCopy();
  await a.device().mail.ask('put', { items: [item(0, 1)] });
  rmSync(`${a.dataDir}/standby.json`);
  mkdirSync(`${a.dataDir}/standby.json`);
  b.choose();
  await Promise.all([b.serves(), a.logs('is a standby')]);
  t.same(await mailAt(a), [[0, 1]]);
});

t.test('[STBY-3] a standby says that it closes a connection, so no proxy reuses it', async (t) => {
  const { b } = await machines(t);
  await b.device().put(kept(0, 1));
  for (const connection of ['close', 'keep-alive']) {
    const socket = connect(Number(new URL(b.origin()).port), '127.0.0.1');
    socket.write(`GET /mailbox HTTP/1.1\r\nhost: a\r\nconnection: ${connection}\r\n\r\n`);
    const answer = String(await once(socket, 'data')).toLowerCase();
    t.match(answer, new RegExp(`^http.1.1 200.*\r\nconnection: ${connection}\r\n`, 's'));
    socket.destroy();
  }
});

t.test('[STBY-3] only holders of the secret reach what mailboxes ask each other', async (t) => {
  const { a, b } = await machines(t);
  await b.device().put(kept(0, 1));
  for (const { origin } of [a, b]) t.equal((await fetch(`${origin()}/peer/pools`)).status, 404);
  const socket = connect(Number(new URL(b.origin()).port), '127.0.0.1');
  socket.write('GET /mailbox HTTP/1.1\r\nhost: a\r\ntrailer: x\r\n\r\n');
  t.match(
    String(await once(socket, 'data')),
    /^HTTP.1.1 200/,
    'a header that cannot be sent on is left out',
  );
  const [right, wrong] = [
    new PeerTransport(secret, a.address),
    new PeerTransport('other', a.address),
  ];
  t.teardown(() => right.close());
  t.match(String(await right.ask('pools', 60_000)), /^\["6464/);
  await t.rejects(wrong.ask('pools', 60_000), { code: /EPROTO|ERR_SSL/ });
  await t.rejects(right.ask('objects/..%2Fstandby.json', 60_000), /status 400/);
});

t.test('[STBY-5] backups outlast a takeover, an unfinished copy and a lost folder', async (t) => {
  const { a, b, inStep } = await machines(t);
  await b.device().put(kept(0, 1));
  await inStep(1);
  await b.stop();
  await a.device().put(kept(2, 3), kept(4, 5));
  await a.device().status('drop', { parts: [part(1, { from: 4 })] });
  await a.stop();
  b.choose();
  await b.start();
  t.same(await b.device().data(), [[0, 1]]);
  await b.device().put(kept(6, 7));
  await a.start({ freeMin: needing(1e15) });
  await until(
    'a full standby has given what it has',
    async () => (await b.device().data()).length === 3,
  );
  await a.stop();
  await a.start();
  await inStep(5);
  const all = '0,1,2,3,6,7';
  t.equal(String(await a.device().data()), all, 'what was deleted stays deleted');

  await b.stop();
  rmSync(`${b.dataDir}/backup`, { recursive: true });
  await b.start();
  await until(
    'the standby has given all back',
    async () => String(await b.device().data()) === all,
  );

  await a.stop();
  await b.device().status('undo');
  await a.start();
  await inStep(4);
  t.equal(
    (await a.device().data()).length,
    4,
    'a returning standby does not repeat an undone deletion',
  );
  await a.device().status('drop', { parts: [part(1)] });
  await inStep(5);
  await a.device().status('undo');
  await inStep(4);
});

t.test('[BKP-20] each mailbox gets from the other what is damaged on its disk', async (t) => {
  const { a, b, inStep } = await machines(t);
  await b.hasCopy();
  await a.device().put(kept(0, 1), kept(1, 2));
  await inStep(2);
  const [first = '', second = ''] = a.objects();
  writeFileSync(`${a.dataDir}/${first}`, 'xx');
  await until('the device reads both', async () => (await a.device().data()).length === 2);
  writeFileSync(`${b.dataDir}/${second}`, 'xx');
  await b.stop();
  await b.start({ nowMs: () => Date.now() + 8 * DAY_MS });
  const isMended = () => readFileSync(`${b.dataDir}/${second}`).equals(kept(1, 2).data);
  await b.logs('missing or damaged');
  // A standby compares between two changes.
  const afterChange = () =>
    a
      .device()
      .mail.status('put', { items: [item(0, 1)] })
      .then(isMended);
  t.ok(await until('the scrub has mended it', afterChange));
});
