// A member can name an end far beyond a log's last record. Their removal must leave them no such room to write into.

import {
  type DeviceLogEnd,
  encodeCbor,
  LOG_ENDS_MAX,
  NO_RECORD,
  type WireRecord,
} from '@rockpool/protocol';
import t from 'tap';
import { changePool } from '../../src/identity/submit-chain-entry.ts';
import { composeRecords } from '../../src/records/logs/compose-records.ts';
import { type DeviceLog, logIdOf, logKeyOf } from '../../src/records/logs/device-log.ts';
import { act, join, restart, say, threeInAPool, userOf } from '../../testing/conversation.ts';
import { endInVersion1 } from '../../testing/early-end.ts';
import { furtherDevice, stopAll, type TestClient } from '../../testing/index.ts';
import { pretend } from '../../testing/pretend.ts';

type Pool = Awaited<ReturnType<typeof threeInAPool>>;
type Place = Pick<DeviceLog, 'device' | 'incarnation' | 'length' | 'head'>;

const UNUSED = new Uint8Array(16).fill(7);
const FAR = [1_000, new Uint8Array(32).fill(1)] as const;

const settle = ({ world }: TestClient) => world.time.pass(60_000);
const remove = (owner: TestClient, user: string) =>
  act(owner, (it, pool) => it.endMembership(pool, user));
const shown = ({ pool }: TestClient) =>
  pool.entries.flatMap((it) =>
    it.kind === 'text' ? it.text + (it.isUnconfirmed ? ' ?' : '') : [],
  );

function unusedLog({ openPool }: TestClient): Place {
  return { device: openPool.self.device, incarnation: UNUSED, length: 0, head: NO_RECORD };
}

function usedLog({ openPool: { logs } }: TestClient): Place {
  const { device, incarnation, length, head } = logs.log(logs.ownKeys[0] ?? '')!;
  return { device, incarnation, length, head };
}

const farEnd = ({ device, incarnation }: Place): DeviceLogEnd => [device, incarnation, ...FAR];

/** The next record of a log, which the member `b` will be handed. */
async function nextRecord(author: TestClient, log: Place, text = 'still here') {
  const { openPool, engine, world } = author;
  const deps = {
    ...{ platform: openPool.deps.platform, pool: openPool.ref[1], citedHead: () => openPool.head },
    clock: { tick: (ms: number) => ({ ms, counter: 0 }) },
    sign: engine.sign.bind(engine),
  } as unknown as Parameters<typeof composeRecords>[0];
  const content = { kind: 'text', body: encodeCbor({ v: 1, text }) } as const;
  const records = composeRecords(deps, { ...log, poolSeq: 0 } as DeviceLog, [content]);
  return (await world.time.settled(records)).map(({ wire }) => wire);
}

/** The owner removes `c`, who then continues a log. Returns what the others show. */
async function afterRemoval(
  { world, a, b }: Pool,
  c: TestClient,
  late: Awaited<ReturnType<typeof nextRecord>>,
) {
  await settle(a);
  await remove(a, userOf(c));
  await settle(a);
  await world.time.settled(b.openPool.peers.sync.receive(late));
  await settle(a);
  const newcomer = await join(a, world.device());
  await settle(a);
  const texts = [a, b, newcomer].map(shown);
  await stopAll(a, b, c, newcomer);
  return texts;
}

async function joinAgain({ a, c, placeC }: Pool): Promise<TestClient> {
  await settle(a);
  const fragment = await a.inviteFragment();
  await c.stop();
  const back = placeC.open(fragment);
  await back.until('it has started', () => back.view.stage === 'signedIn');
  await back.succeeds(back.rockpool.acceptInvite());
  await settle(back);
  return back;
}

const leave = (
  { world, engine, openPool }: TestClient,
  more: { logs: DeviceLogEnd[]; rulings?: Uint8Array[] },
) =>
  world.time.settled(
    changePool(engine, openPool.ref, { v: 2, kind: 'pool.end', user: openPool.self.user, ...more }),
  );

const NOTHING_LATE = [['in time'], ['in time'], ['in time']];

const WAYS_TO_LEAVE: Record<string, (c: TestClient, log: Place) => Promise<unknown>> = {
  'in version 1': (c, log) => endInVersion1(c, c.openPool.self.user, [[log.incarnation, ...FAR]]),
  'in version 2': (c, log) => leave(c, { logs: [farEnd(log)] }),
  'in a ruling that the owner repeats': async (c, log) => {
    const { openPool, world } = c;
    const written = openPool.writeSecond('ruling', { v: 1, keeps: 1, logs: [farEnd(log)] });
    await world.time.settled(written);
    const [, logKey = ''] = openPool.logs.ownKeys;
    await settle(c);
    const { length, head } = openPool.logs.log(logKey)!;
    return leave(c, { logs: [[...logIdOf(logKey), length, head]], rulings: [head] });
  },
};

for (const [way, leaveWith] of Object.entries(WAYS_TO_LEAVE)) {
  t.test(`[POOL-20] a removal replaces the ends that a leaver had named ${way}`, async (t) => {
    for (const isUsed of [false, true]) {
      const pool = await threeInAPool();
      if (isUsed) await say(pool.c, 'in time');
      const log = isUsed ? usedLog(pool.c) : unusedLog(pool.c);
      t.match(await leaveWith(pool.c, log), { ok: true });
      const back = await joinAgain(pool);
      if (!isUsed) await say(back, 'in time');
      t.same(await afterRemoval(pool, back, await nextRecord(back, log)), NOTHING_LATE);
    }
  });
}

/** `c` has shut out a phone that wrote one message, and the chain has ended its logs. */
async function withLostPhone() {
  const pool = await threeInAPool();
  const { client: phone } = await furtherDevice(pool.placeC);
  await settle(phone);
  await say(phone, 'in time');
  await settle(phone);
  const [log, unused] = [usedLog(phone), unusedLog(phone)];
  const late = [...(await nextRecord(phone, log)), ...(await nextRecord(phone, unused))];
  await phone.stop();
  await act(pool.c, (it) => it.shutOutDevice(phone.openPool.deviceId));
  await settle(pool.c);
  return { ...pool, log, unused, late };
}

t.test(
  '[POOL-20] a removed member writes into no log of a device that they had shut out',
  async (t) => {
    for (const isRuled of [false, true]) {
      const pool = await withLostPhone();
      const { world, c, log, unused, late } = pool;
      const [logs, { user }] = [[log, unused].map(farEnd), c.openPool.self];
      const change = { v: 2, kind: 'pool.end', user, device: log.device, logs } as const;
      if (isRuled)
        await world.time.settled(c.openPool.writeSecond('ruling', { v: 1, keeps: 1, logs }));
      else await world.time.settled(changePool(c.engine, c.openPool.ref, change));
      t.same(await afterRemoval(pool, c, late), NOTHING_LATE);
    }
  },
);

t.test('[POOL-20] a removal does not repeat a false end from a `closed` record', async (t) => {
  const pool = await threeInAPool();
  const { world, c } = pool;
  await say(c, 'in time');
  const log = usedLog(c);
  await world.time.settled(
    c.openPool.writeSecond('closed', { v: 1, logs: [[log.incarnation, ...FAR]] }),
  );
  t.same(await afterRemoval(pool, c, await nextRecord(c, log)), NOTHING_LATE);
});

/** As if the records had come before the device learned of any end. */
async function addBeyondEnd({ world, openPool }: TestClient, records: readonly WireRecord[]) {
  const undo = pretend(openPool.chainEnds, 'endOf', () => ({ count: FAR[0], id: FAR[1] }));
  await world.time.settled(openPool.logs.addFromPeer(records));
  undo();
}

/** The member `b` has got a thief's record from the lost phone, and `c` has disowned it. */
async function withDisownedRecord() {
  const pool = await withLostPhone();
  const { world, b, c, log, late } = pool;
  await addBeyondEnd(b, late.slice(0, 1));
  const stolen = b.openPool.logs.log(logKeyOf(log.device, log.incarnation))!;
  if (stolen.length === log.length) throw new Error('the record was refused');
  const logs = [[log.device, log.incarnation, stolen.length, stolen.head] as const];
  await world.time.settled(c.openPool.writeSecond('ruling', { v: 1, keeps: 0, logs }));
  await settle(c);
  return pool;
}

t.test('[POOL-20] what a person had disowned stays hidden after their removal', async (t) => {
  const { placeB, a, b, c } = await withDisownedRecord();
  await remove(a, userOf(c));
  await settle(a);
  const again = await restart(b, placeB);
  await settle(a);
  t.same([shown(again), a.pool.unconfirmed], [['in time'], undefined]);
  const { ends } = again.openPool.logs;
  const disowned = [...ends.ruledLogs()].filter((logKey) => ends.isDisowned(logKey));
  t.equal(disowned.length, 1, 'the ruling stays in force, because the log is no shorter now');
  await stopAll(a, again, c);
});

/** The statement names only the logs of the device `c`, as if the remover had no others. */
async function removeWithoutPhone({ a, c }: Pool): Promise<void> {
  const endsOf = a.openPool.logs.endsOf.bind(a.openPool.logs);
  const undo = pretend(a.openPool.logs, 'endsOf', (id: string) =>
    id === c.openPool.deviceId ? endsOf(id) : [],
  );
  await remove(a, userOf(c));
  undo();
  await settle(a);
}

const questionsOf = ({ pool }: TestClient) =>
  pool.unconfirmed?.map((it) => [it.isOfLostDevice, ...it.messages.map(({ text }) => text)]);

t.test(
  '[POOL-20] an owner rules on a lost device that the remover lacked, but not on what was disowned',
  async (t) => {
    const pool = await withDisownedRecord();
    const { a, c } = pool;
    await removeWithoutPhone(pool);
    const b = await restart(pool.b, pool.placeB);
    await settle(a);
    t.same([shown(b), questionsOf(a)], [['in time ?'], [[true, 'in time']]]);
    const [question] = a.pool.unconfirmed ?? [];
    await a.succeeds(a.rockpool.decideUnconfirmed(a.pool.id, question!.id, true));
    await settle(a);
    t.same([shown(a), shown(b), questionsOf(a)], [['in time'], ['in time'], undefined]);
    await stopAll(a, b, c);
  },
);

t.test(
  "[POOL-20] an owner is asked apart about a removed member's lost device, and can keep the rest",
  async (t) => {
    const { a, c, late, placeB, ...pool } = await withLostPhone();
    await say(c, 'first');
    await settle(c);
    await addBeyondEnd(pool.b, [
      ...late.slice(0, 1),
      ...(await nextRecord(c, usedLog(c), 'my last')),
    ]);
    await pool.b.stop();
    await remove(a, userOf(c));
    const b = await restart(pool.b, placeB);
    await settle(a);
    t.same(questionsOf(a)?.sort(), [
      [undefined, 'my last'],
      [true, 'still here'],
    ]);
    for (const { id, isOfLostDevice } of a.pool.unconfirmed ?? [])
      await a.succeeds(a.rockpool.decideUnconfirmed(a.pool.id, id, !isOfLostDevice));
    await settle(a);
    for (const it of [a, b]) t.same(shown(it).sort(), ['first', 'in time', 'my last']);
    await stopAll(a, b, c);
  },
);

t.test(
  '[POOL-20] a lost device for which a removal has no room is kept without a question',
  async (t) => {
    const { world, a, b, c } = await withLostPhone();
    const { device, user } = c.openPool.self;
    const logs = Array.from(
      { length: LOG_ENDS_MAX },
      (_, at) => [device, new Uint8Array(16).fill(at), ...FAR] as const,
    );
    await world.time.settled(
      changePool(a.engine, a.openPool.ref, { v: 2, kind: 'pool.end', user, logs }),
    );
    await settle(a);
    t.same([shown(a), shown(b), a.pool.unconfirmed], [['in time'], ['in time'], undefined]);
    await stopAll(a, b, c);
  },
);

t.test(
  '[POOL-20] a remover who holds a part of a log shortens no end of an earlier removal',
  async (t) => {
    const pool = await threeInAPool();
    const { a, b, c } = pool;
    await say(c, 'one');
    const part = usedLog(c);
    await say(c, 'two');
    const [logKey = ''] = c.openPool.logs.ownKeys;
    await remove(a, userOf(c));
    const back = await joinAgain(pool);
    const log = a.openPool.logs.log.bind(a.openPool.logs);
    const undo = pretend(a.openPool.logs, 'log', (key: string) =>
      key === logKey ? { ...part, key } : log(key),
    );
    await remove(a, userOf(back));
    undo();
    await settle(a);
    t.same(shown(b), ['one', 'two']);
    await stopAll(a, b, back);
  },
);

t.test(
  '[POOL-20] who joins again moves no end that the removal gave their lost device',
  async (t) => {
    const pool = await withLostPhone();
    const { world, a, b, c, log, late } = pool;
    await remove(a, userOf(c));
    const back = await joinAgain(pool);
    const { engine, openPool } = back;
    const change = {
      v: 2,
      kind: 'pool.end',
      user: openPool.self.user,
      device: log.device,
      logs: [farEnd(log)],
    } as const;
    t.match(await world.time.settled(changePool(engine, openPool.ref, change)), { ok: true });
    await settle(a);
    await world.time.settled(b.openPool.peers.sync.receive(late));
    await settle(a);
    t.same(shown(b), ['in time']);
    await stopAll(a, b, back);
  },
);

t.test('a removal that shortens several logs reads the state of the pool once', async (t) => {
  const { world, a, b, c } = await withLostPhone();
  await say(c, 'one more');
  await settle(a);
  const reads = t.capture(b.openPool.logs.reader, 'readState', b.openPool.logs.reader.readState);
  await world.time.settled(
    changePool(a.engine, a.openPool.ref, {
      v: 2,
      kind: 'pool.end',
      user: c.openPool.self.user,
      logs: [],
    }),
  );
  await settle(b);
  t.same([shown(b), reads().length], [['in time ?', 'one more ?'], 1]);
  await stopAll(a, b, c);
});
