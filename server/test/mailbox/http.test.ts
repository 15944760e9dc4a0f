// The mailbox as devices meet it.
import { once } from 'node:events';
import { request } from 'node:http';
import { decodeCbor, toHex } from '@rockpool/protocol';
import { MAILBOX_ITEM_BYTES_MAX } from '@rockpool/protocol/limits';
import { mailboxInfoSchema } from '@rockpool/protocol/mailbox';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { freeTcpPort } from '../../src/index.ts';
import { startMailbox } from '../../src/mailbox/start-mailbox.ts';
import { Caller, id, item, needing, part, testMailbox } from './kit.ts';

const LARGE = new Uint8Array(MAILBOX_ITEM_BYTES_MAX).fill(7);
const setting = Uint8Array.of(9);
const block = (at: number) => item(at, at + 1, { kind: 'file', data: LARGE });

async function infoAt(origin: string) {
  const bytes = new Uint8Array(await (await fetch(`${origin}/mailbox`)).arrayBuffer());
  const read = decodeCbor(bytes, mailboxInfoSchema, 100);
  return read.ok ? read.value : undefined;
}

/** A mailbox with metrics, by which a test sees that its waits are open. */
async function watchedMailbox(t: Parameters<typeof testMailbox>[0]) {
  const port = await freeTcpPort();
  const clock = { aheadMs: 0 };
  const nowMs = () => Date.now() + clock.aheadMs;
  const mailbox = await testMailbox(t, { metrics: { address: '127.0.0.1', port }, nowMs });
  // On a busy machine, the server may close an idle connection just when it is used again.
  const headers = { connection: 'close' };
  const metrics = async () => (await fetch(`http://127.0.0.1:${port}/metrics`, { headers })).text();
  const waiting = async (count: number) => {
    await until(async () => (await metrics()).includes(`rockpool_mailbox_waits ${count}\n`));
  };
  return { ...mailbox, metrics, waiting, clock };
}

t.test('[BOX-2] what one member puts, another lists and reads', async (t) => {
  const { as, origin, logged } = await testMailbox(t);
  t.same(await infoAt(origin), {
    v: 1,
    fileBytesMax: 1e9,
    usedPercent: 0,
    backup: { usedPercent: 0, up: 1 },
  });
  const empty = await as(2).ask('look', {});
  t.same([empty.whole, empty.streams], [1, []]);
  const name = new Uint8Array(20).fill(0xab);
  const whisper = item(0, 1, { kind: 'file', name, reader: id(3) });
  await as(1).ask('put', { items: [item(4, 6), item(0, 2), item(1, 3), whisper] });
  const first = await as(2).ask('look', { cursor: empty.cursor });
  t.same(
    first.streams.map(({ ranges }) => ranges.join(' ')),
    ['0,3 4,6'],
  );
  t.equal((await as(3).ask('look', {})).streams.length, 2, 'the whisper is for its reader');
  const parts = [part(1, { from: 5 }), part(1, { kind: 'file', name }), part(1, { to: 2 })];
  const placed = async (user: number) =>
    (await as(user).ask('read', { parts })).items.map((each) => each.join());
  t.same(await placed(2), ['0,4,6,4,6', '2,0,2,0,2', '2,1,3,1,3']);
  t.same((await placed(3))[1], '1,0,1,0,1');
  t.same((await as(1, { pool: id(101) }).ask('read', { parts })).items, [], 'another pool');

  await as(2).ask('put', { items: [item(0, 1)] });
  const second = await as(2).ask('look', { cursor: first.cursor });
  t.same([second.whole, second.streams.map(({ account }) => account)], [0, [id(2)]]);
  t.equal(await as(2).status('drop', { parts: [part(2), part(1)] }), 403);
  await as(1).ask('drop', { parts: [part(2)] });
  t.match(await as(2).ask('look', { cursor: second.cursor }), { whole: 1, streams: { length: 1 } });
  t.notMatch(logged.join(''), new RegExp([id(1), id(100), name].map(toHex).join('|')));
});

t.test('[BOX-2] a read ends at 4 MiB, and says that there is more', async (t) => {
  const { as } = await testMailbox(t);
  for (const at of [0, 5, 10])
    await as(1).ask('put', { items: [0, 1, 2, 3, 4].map((each) => block(at + each)) });
  const { items, more } = await as(2).ask('read', { parts: [part(1, { kind: 'file' })] });
  t.same([items.length, more], [12, 1]);
  t.ok(items.every(([, from, , data], at) => from === at && Buffer.from(data).equals(LARGE)));
});

t.test('[BOX-2] a namespace that an owner switches off keeps only its switch', async (t) => {
  const { as } = await testMailbox(t);
  await as(2).ask('put', { items: [item(0, 1), block(0)] });
  t.equal(await as(2).status('switch', { on: 0, setting }), 403);
  await as(1).ask('switch', { on: 0, setting });
  const { streams, switch: shown } = await as(2).ask('look', {});
  t.same([streams, shown], [[], { on: 0, setting }]);
  t.equal(await as(2).status('put', { items: [item(0, 1)] }), 409);
  await as(1).ask('switch', { on: 1, setting });
  t.equal(await as(2).status('put', { items: [item(0, 1)] }), 200);
});

t.test('[BOX-2] a wait ends at a change, at its time, and at shutdown', async (t) => {
  const { as, waiting, metrics, clock, stop } = await watchedMailbox(t);
  const [here, there] = [as(2), as(2, { pool: id(101) })];
  const namespaces = [{ ticket: there.ticket }, { ticket: here.ticket }];
  t.same((await here.ask('wait', { boxes: namespaces, waitMs: 20 })).changed, []);
  const woken = here.ask('wait', { boxes: namespaces, waitMs: 25_000 });
  await waiting(1);
  await as(1).ask('put', { items: [item(0, 1, { lifeMs: 120_000 })] });
  t.same((await woken).changed, [1]);
  const now = { ticket: here.ticket, cursor: (await here.ask('look', {})).cursor };
  const untilExpiry = here.ask('wait', { boxes: [now], waitMs: 25_000 });
  await waiting(1);
  clock.aheadMs = 120_000;
  t.same((await untilExpiry).changed, [0], 'by expiry');
  const expired = [namespaces[0]!, as(2, { expiry: 1 })].map(({ ticket }) => ({ ticket }));
  t.same((await here.ask('wait', { boxes: expired, waitMs: 25_000 })).changed, [1]);
  t.match(await metrics(), 'rockpool_mailbox_items_ended_total{reason="expired"} 1\n');
  t.match(await metrics(), 'rockpool_mailbox_requests_total{request="put",status="200"} 1\n');

  const open = Array.from({ length: 500 }, () =>
    here.ask('wait', { boxes: namespaces, waitMs: 25_000 }),
  );
  await waiting(500);
  t.equal(
    await here.status('wait', { boxes: namespaces, waitMs: 25_000 }),
    429,
    'too many of one address',
  );
  await stop();
  t.equal((await Promise.all(open)).flatMap(({ changed }) => changed).length, 0);
});

t.test('[BOX-1] a ticket that does not fit makes the mailbox ask, but not each time', async (t) => {
  const { as, node } = await testMailbox(t);
  const eventually = async (caller: Caller) => {
    await until(async () => (await caller.status('look')) === 200);
  };
  node.isDown = true;
  t.equal(await as(1).status('look'), 503);
  node.isDown = false;
  const before = as(1);
  await eventually(before);
  t.equal(await as(1, { expiry: Date.now() - 1 }).status('look'), 401);
  node.changeKey();
  await eventually(as(1));
  const { asked } = node;
  const statuses = await Promise.all(Array.from({ length: 20 }, () => before.status('look')));
  t.same(new Set(statuses), new Set([401]), 'the former key counts no more');
  t.ok(node.asked <= asked + 2);
});

t.test('[BOX-4] each refusal has its status, and a refused put stores nothing', async (t) => {
  const { as, origin } = await testMailbox(t, { fileBytesMax: 1_000_000, accountBytes: 1_200_000 });
  const put = (...items: object[]) => as(2).status('put', { items: [item(0, 1), ...items] });
  t.equal(await as(2).status('put', Uint8Array.of(1, 2, 3)), 400);
  t.equal(await put(item(5, 5)), 400);
  t.equal(await put(item(0, 257)), 400);
  t.equal(await put(item(1, 2, { reader: id(3) })), 400);
  t.equal(await new Caller(origin, id(1)).status('look'), 401);
  t.equal(await as(2).status('other'), 404);
  t.equal(await put(block(4)), 413, 'a block beyond the largest file');
  t.equal(await put(...Array.from({ length: 7 }, () => block(0))), 413);
  t.equal(await put(...[0, 1, 2, 3].map(block)), 507);
  t.same((await as(2).ask('look', {})).streams, []);
  t.equal(await put(block(3), item(0, 256)), 200);
});

t.test('[BOX-4] ticket, rate and length are refused before the body is sent', async (t) => {
  const allowances = { mailboxDevices: { points: 1, seconds: 60 } };
  const { as, origin } = await testMailbox(t, { allowances });
  const withoutBody = async ({ headers }: Caller, bytes: number) => {
    const options = { method: 'POST', headers: { ...headers, 'content-length': bytes } };
    const sent = request(`${origin}/mailbox/put`, options);
    sent.flushHeaders();
    const [answer] = await once(sent, 'response');
    sent.destroy();
    return [answer.statusCode, answer.headers['retry-after']];
  };
  t.same(await withoutBody(as(1, { expiry: 1 }), 2e6), [401, undefined]);
  t.same(await withoutBody(as(1), 3e9), [413, undefined]);
  t.equal(await as(1).status('look'), 200);
  t.match(await withoutBody(as(1), 2e6), [429, /^\d+$/]);
  t.equal(await as(2).status('look'), 200, 'another device at the same address');
});

t.test('[BOX-3] the mailbox leaves the last of a disk to others', async (t) => {
  const { as, origin, options } = await testMailbox(t, { freeMin: needing(1e18) });
  t.equal(await as(1).status('put', { items: [item(0, 1)] }), 507);
  t.equal(await as(1).status('switch', { on: 0, setting }), 200);
  t.match(await infoAt(origin), { usedPercent: 100 });
  await t.rejects(startMailbox(options), { code: 'STORE_IN_USE' });
});
