// The real mailbox and the fake of the clients' tests must pass the same tests.

import { encodeCbor } from '@rockpool/protocol';
import {
  BLOCK_BYTES,
  MAILBOX_ANSWER_BYTES_MAX,
  MAILBOX_ITEM_SPAN_MAX,
  MAILBOX_RANGES_MAX,
} from '@rockpool/protocol/limits';
import t, { type Test } from 'tap';
import { FakeMailbox } from '../../../clients/core/testing/fake-mailbox.ts';
import { VirtualTime } from '../../../clients/core/testing/virtual-time.ts';
import { readMailboxSizes } from '../../src/mailbox/settings.ts';
import { startMailbox } from '../../src/mailbox/start-mailbox.ts';
import { deviceOf, item as lasting } from './backup-kit.ts';
import { Caller, DAY_MS, id, item, part, testMailbox } from './kit.ts';

type Quotas = Partial<FakeMailbox['quotas']>;

async function real(t: Test, quotas: Quotas = {}) {
  const { node, options, ...first } = await testMailbox(t);
  const backup = options.backup && { ...options.backup, ...quotas };
  const {
    quotaBytes: diskBytes = options.diskBytes,
    poolBytes: namespaceBytes = options.namespaceBytes,
    accountBytes = options.accountBytes,
  } = quotas;
  let [stop, port, aheadMs] = [first.stop, 0, 0];
  const nowMs = () => Date.now() + aheadMs;
  // A start sweeps, as the time that has passed would have done.
  const pass = async (ms: number) => {
    await stop();
    aheadMs += ms;
    const sizes = { diskBytes, namespaceBytes, accountBytes, backup };
    ({ stop, port } = await startMailbox({ ...options, ...sizes, nowMs }));
  };
  await pass(0);
  t.teardown(() => stop());
  const as = (user: number, pool = 100) => {
    const ticket = node.ticket(user, { pool: id(pool), expiry: nowMs() + 600_000 });
    return new Caller(`http://127.0.0.1:${port}`, ticket);
  };
  return { as, pass, nowMs };
}

async function fake(_: Test, quotas: Quotas = {}) {
  const time = new VirtualTime();
  const mailbox = new FakeMailbox(time);
  for (const it of [mailbox, mailbox.backup]) {
    Object.assign(it, { state: 'up', throwsAtBadRequests: false });
    Object.assign(it.quotas, quotas);
  }
  class FakeCaller extends Caller {
    override async post(name: string, asked: object): Promise<Response> {
      const [path, body] = [`/mailbox/${name}`, encodeCbor({ v: 1, ...asked })];
      const limits = { timeoutMs: 60_000, answerBytesMax: MAILBOX_ANSWER_BYTES_MAX };
      const sent = mailbox.port().send({ path, body, ...this.headers, ...limits });
      const answer = await time.settled(sent.answer);
      return new Response(new Uint8Array(answer?.body ?? []), { status: answer?.status ?? 504 });
    }
  }
  const as = (user: number, pool = 100): Caller => {
    const who = { pool: id(pool), user: id(user), device: id(user + 50) };
    return new FakeCaller('', mailbox.ticket({ ...who, owner: user === 1 ? 1 : 0 }));
  };
  return { as, pass: (ms: number) => time.pass(ms), nowMs: () => time.nowMs() };
}

const large = { data: new Uint8Array(300_000) };
const setting = Uint8Array.of(1);
const times = <T>(length: number, make: (at: number) => T) =>
  Array.from({ length }, (_, at) => make(at));
/** Each stream as its user, kind and ranges. */
const listed = async (caller: Caller) =>
  (await caller.ask('look', {})).streams
    .map((it) => `${it.account[0]} ${it.kind} ${it.ranges.join(' ')}`)
    .sort();

t.test('the fake has the sizes of a mailbox without settings', async (t) => {
  const { diskBytes, namespaceBytes, accountBytes, fileBytesMax, backup } = readMailboxSizes(
    {},
    { data: '.' },
  );
  const mailbox = new FakeMailbox(new VirtualTime());
  t.same(mailbox.quotas, { quotaBytes: diskBytes, poolBytes: namespaceBytes, accountBytes });
  t.has(backup, mailbox.backup.quotas);
  t.equal(mailbox.fileBytesMax, fileBytesMax);
});

for (const [which, start] of Object.entries({ real, fake })) {
  for (const [namespace, path, make, look] of [
    ['mail', '', item, {}],
    ['backup', 'backup/', lasting, { kinds: ['records'] }],
  ] as const) {
    const use = (caller: Caller) => {
      const asker = namespace === 'mail' ? caller : (deviceOf(caller) as unknown as Caller);
      return {
        status: (name: string, body: object) => caller.status(path + name, body),
        put: (...items: object[]) => caller.status(`${path}put`, { items }),
        look: (more = {}) => asker.ask('look', { ...(look as object), ...more }),
        read: (user: number) => asker.ask('read', { parts: [part(user)] }),
      };
    };

    t.test(
      `[BOX-2] ${which} ${namespace}: items are replaced, hidden, dropped and switched off`,
      async (t) => {
        const { as } = await start(t);
        const [owner, ben, cy] = [use(as(1)), use(as(2)), use(as(3))];
        await ben.put(make(0, 1), make(2, 3));
        await owner.put(make(0, 1, { reader: id(2) }));
        const { cursor, streams } = await ben.look();
        t.same([streams.length, (await cy.look()).streams.length], [2, 1]);
        t.same((await cy.read(1)).items, []);
        t.same((await use(as(2, 101)).look()).streams, []);
        t.equal(await owner.put(make(1, 2)), 400, 'a stream keeps its reader');
        await ben.put(make(0, 2));
        const update = await ben.look({ cursor });
        t.same([update.whole, update.streams.map((it) => it.ranges)], [0, [[[0, 3]]]]);
        t.same(
          (await cy.read(2)).items.map(([, , , data]) => data.join()),
          ['0,2', '2,3'],
        );
        t.equal(await cy.status('drop', { parts: [part(2)] }), 403);
        t.equal(await owner.status('drop', { parts: [part(2)] }), 200);
        const after = await ben.look({ cursor });
        t.same(
          [after.whole, after.streams.map(({ ranges }) => ranges.length > 0)],
          namespace === 'backup' ? [0, [false]] : [1, [true]],
          'a backup names the stream that has gone, and a mailbox lists the others anew',
        );
        t.equal(await ben.status('switch', { on: 0, setting }), 403);
        await owner.status('switch', { on: 0, setting });
        t.has(await ben.look(), { switch: { on: 0 }, streams: { length: 0 } });
        t.equal(await ben.put(make(0, 1)), 409);
        await owner.status('switch', { on: 1, setting });
        t.equal((await ben.look()).streams.length, namespace === 'mail' ? 0 : 1);
      },
    );

    t.test(`[BOX-4] ${which} ${namespace}: requests and answers have limits`, async (t) => {
      const { as } = await start(t);
      const [ada, ben] = [use(as(1)), use(as(2))];
      const blocks = Math.ceil(1e9 / BLOCK_BYTES);
      t.equal(await ada.put(make(0, MAILBOX_ITEM_SPAN_MAX + 1)), 400);
      t.equal(await ada.put(...times(257, (at) => make(at, at + 1))), 400);
      t.equal(await ada.put(...times(7, (at) => make(at, at + 1, large))), 413);
      t.equal(await ada.put(make(blocks - 1, blocks, { kind: 'file' })), 200);
      t.equal(await ada.put(make(blocks, blocks + 1, { kind: 'file' })), 413);
      await ben.put(...times(MAILBOX_RANGES_MAX, (at) => make(2 * at, 2 * at + 1)));
      await ben.put(make(1000, 1001));
      const ranges = (await ben.look()).streams.at(-1)?.ranges;
      t.same([ranges?.length, ranges?.[0]], [MAILBOX_RANGES_MAX, [2, 3]]);
      for (let at = 0; at < 14; at++) await ada.put(make(at, at + 1, large));
      const { items, more } = await ben.read(1);
      t.same([items.length, more], [13, 1]);
    });
  }

  for (const quota of ['quotaBytes', 'poolBytes', 'accountBytes']) {
    t.test(`[BOX-3] [BKP-3] ${which}: at ${quota} mail evicts, and a backup refuses`, async (t) => {
      const ada = (await start(t, { [quota]: 1e6 })).as(1);
      const file = { ...large, kind: 'file' } as const;
      await ada.ask('put', { items: [item(0, 1, large), item(1, 2, large), item(0, 1, file)] });
      t.equal(await ada.status('put', { items: [item(1, 2, file)] }), 507);
      await ada.ask('put', { items: [item(2, 3, large)] });
      t.same(await listed(ada), ['1 records 0,3'], 'files go first');
      await ada.ask('put', { items: [item(3, 4, large)] });
      t.same(await listed(ada), ['1 records 1,4'], 'and then the oldest records');
      const { put, ranges } = deviceOf(ada);
      t.equal(await put(...times(3, (at) => lasting(at, at + 1, large))), 200);
      t.equal(await put(lasting(3, 4, large)), 507);
      t.equal(await put(lasting(0, 1, { kind: 'file' })), 507, 'files leave room for messages');
      t.equal(await put(lasting(3, 4)), 200);
      t.same(await ranges(), [[0, 4]]);
    });
  }

  t.test(
    `[BOX-3] ${which}: a wait names changed boxes, and mail ends before its keys`,
    async (t) => {
      const { as, pass } = await start(t);
      const lifeMs = 61 * DAY_MS;
      const { cursor } = await as(1).ask('look', {});
      const namespaces = [{ ticket: as(1, 101).ticket }, { ticket: as(1).ticket, cursor }];
      t.same((await as(1).ask('wait', { boxes: namespaces, waitMs: 1 })).changed, []);
      await as(2).ask('put', {
        items: [item(0, 1, { lifeMs }), item(0, 1, { lifeMs, kind: 'key' })],
      });
      t.same((await as(1).ask('wait', { boxes: namespaces, waitMs: 1 })).changed, [1]);
      await pass(31 * DAY_MS);
      t.same(await listed(as(1)), ['2 key 0,1']);
    },
  );

  t.test(
    `[BKP-4] ${which}: an owner limits a backup, and undoes deletions for a week`,
    async (t) => {
      const { as, pass, nowMs } = await start(t);
      const owner = () => deviceOf(as(1));
      const writtenMs = (Math.floor(nowMs() / DAY_MS) - 3) * DAY_MS;
      const limit = { keptMs: DAY_MS, beforeMs: 0 };
      await owner().put(lasting(0, 1, { writtenMs }), lasting(1, 2));
      t.equal(await as(2).status('backup/limit', limit), 403);
      t.equal(await as(2).status('backup/undo'), 403);
      await owner().ask('limit', limit);
      for (const [days, kept] of [
        [6, [[1, 2]]],
        [8, []],
      ] as const) {
        await owner().ask('drop', { parts: [part(1)] });
        t.same(await owner().ranges(), []);
        await pass(days * DAY_MS);
        await owner().ask('undo', {});
        t.same(await owner().ranges(), kept);
      }
    },
  );

  t.test(`[BKP-6] ${which}: others get the four newest small items of a person`, async (t) => {
    const { as } = await start(t);
    const items = times(6, (at) =>
      lasting(0, 1, { kind: 'person', name: id(at), data: at === 4 ? large.data : id(at) }),
    );
    t.equal(await deviceOf(as(2)).put(...items), 403);
    t.equal(await deviceOf(as(2, 2)).put(...items), 200);
    const { people } = await deviceOf(as(3)).ask('people', { users: [id(2), id(2), id(4)] });
    t.same(
      people.map(([, data]) => data[0]),
      [5, 3, 2],
    );
  });
}
