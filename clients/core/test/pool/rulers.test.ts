// Who rules on the records beyond the end of a log, and which of them count. tools/mutants/ checks each condition.

import { type ChannelFrame, NO_RECORD, type WireRecord } from '@rockpool/protocol';
import t from 'tap';
import type { Peer } from '../../src/net/mesh/peer.ts';
import type { PoolInstance } from '../../src/pool/pool-instance.ts';
import { readTail, type TailDeps } from '../../src/pool/removal/read-tail.ts';
import { mayRule } from '../../src/pool/removal/rulers.ts';
import { logIdOf, type StoredRecord } from '../../src/records/logs/device-log.ts';
import { act, say, threeInAPool, userOf } from '../../testing/conversation.ts';
import { borrowedComputer, furtherDevice, reopen, stopAll } from '../../testing/own-devices.ts';
import { pretend } from '../../testing/pretend.ts';
import { type TestClient, twoInAPool } from '../../testing/test-client.ts';

const logsOf = ({ openPool }: TestClient) =>
  openPool.logs.ownKeys as [first: string, second: string];

const wiresOf = async (client: TestClient, logKey: string) =>
  (await client.world.time.settled(client.openPool.logs.reader.read(logKey, 0, Infinity))).map(
    ({ wire }) => wire,
  );

/** The owner `a` has removed `c`, and `b` has shut out the phone `lost`. `a` has a borrowed computer too. */
async function afterTwoRemovals() {
  const { world, a, b, c, placeA, placeB } = await threeInAPool();
  const { client: lost } = await furtherDevice(placeB);
  const cafe = await borrowedComputer(placeA);
  for (const client of [c, lost]) await say(client, 'in time');
  const [[ofMember], [ofLost]] = [logsOf(c), logsOf(lost)];
  await lost.stop();
  await act(a, (it, pool) => it.endMembership(pool, userOf(c)));
  await act(b, (it) => it.shutOutDevice(lost.openPool.deviceId));
  await world.time.pass(60_000);
  return { a, b, c, lost, cafe, ofMember, ofLost };
}

t.test('[REC-16] owners rule on a former member, and a person on their lost device', async (t) => {
  const { a, b, c, lost, cafe, ofMember, ofLost } = await afterTwoRemovals();
  const { openPool } = a;
  const rules = (by: TestClient, logKey: string, more: Partial<StoredRecord['header']> = {}) => {
    const header = { device: by.openPool.self.device, seq: 0, poolSeq: openPool.head[0], ...more };
    return mayRule(openPool, { header, logKey: logsOf(by)[0] } as StoredRecord, logKey);
  };
  const devices = [a, b, lost, cafe];
  const all = (may: (by: TestClient, logKey: string) => boolean, among = devices) =>
    [ofMember, ofLost].map((logKey) =>
      among.filter((by) => may(by, logKey)).map((it) => devices.indexOf(it)),
    );
  t.same(all(rules), [[0], [1]]);
  const isAsked = ({ openPool }: TestClient, logKey: string) => !!openPool.review.openEndOf(logKey);
  t.same(all(isAsked, [a, b, cafe]), [[0], [1]]);
  t.notOk(rules(a, ofMember, { poolSeq: 1 }), 'it cites a link before the removal');
  const undoEnd = pretend(openPool.chainEnds, 'endOf', () => ({ count: 1, id: NO_RECORD }));
  t.same([rules(a, ofMember), rules(a, ofMember, { seq: 1 })], [true, false], 'its own log ends');
  undoEnd();
  pretend(openPool.members, 'mayWrite', () => false);
  t.same([rules(a, ofMember), isAsked(a, ofMember)], [false, false], 'it is shut out');
  pretend(openPool.members, 'wroteInTime', (_: string, ms: number) => ms <= 5);
  t.same([rules(a, ofMember, { ms: 5 }), rules(a, ofMember, { ms: 6 })], [true, false], 'in time');
  await stopAll(a, b, c, cafe);
});

t.test('[REC-16] only the signed continuation of a log is shown to who rules', async (t) => {
  const { world, a, b } = await twoInAPool();
  for (const client of [a, a, b, b]) await say(client, 'text');
  await world.time.settled(
    b.openPool.writeSecond('setting', { v: 1, key: 'keptDays', value: '1' }),
  );
  const [[first, second], { members, deps }] = [logsOf(b), a.openPool];
  const wires = await wiresOf(b, first);
  const tailOf = (
    given: readonly WireRecord[],
    more = {},
    key = first,
    also: Partial<TailDeps> = {},
  ) => {
    const signingPoint = () => members.device(b.openPool.deviceId)?.sign;
    const rest = {
      citesOwnership: () => false,
      isGone: () => false,
      messageWithId: async () => undefined,
    };
    const read = async (_: string, from: number) => (from === end.count ? given : []);
    const end = { count: 0, id: NO_RECORD, ...more };
    const tailDeps = { platform: deps.platform, signingPoint, ...rest, ...also };
    return world.time.settled(
      readTail(tailDeps, { user: undefined, read }, { logKey: key, end, length: 99 }),
    );
  };
  const isRefused = async (...args: Parameters<typeof tailOf>) => {
    const { from, count } = await tailOf(...args);
    return count === from;
  };
  t.equal((await tailOf(wires)).count, wires.length);
  const otherBody = wires.map(({ record }) => ({ record, body: Uint8Array.of(1) }));
  t.ok(await isRefused(otherBody), 'another body');
  t.ok(await isRefused(wires, { count: 1 }), 'another seq');
  t.ok(await isRefused(wires, { id: new Uint8Array(32).fill(1) }), 'after another record');
  t.ok(await isRefused(wires, {}, second), 'another log');
  const signingPoint = () => members.device(a.openPool.deviceId)?.sign;
  t.ok(await isRefused(wires, {}, first, { signingPoint }), 'another key');
  const settings = await wiresOf(b, second);
  const rulesIf = async (isOwner: boolean) =>
    (await tailOf(settings, {}, second, { citesOwnership: () => isOwner })).rules;
  t.same([await rulesIf(true), await rulesIf(false)], [{ keptDays: 1 }, {}]);
  await stopAll(a, b);
});

/** `c` is an owner, and does `act` while `a` is away. `b` gets it. Then `a`, alone, removes `c`. */
async function withWitness(step: (c: TestClient, entryId: string) => Promise<unknown>) {
  const { world, a, b, c, placeA, placeB } = await threeInAPool();
  await act(a, (it, pool) => it.setRole(pool, userOf(c), 'owner'));
  const entryId = await say(c, 'in time');
  await a.stop();
  await step(c, entryId);
  const logKeys = logsOf(c);
  const wires = new Map<string, readonly WireRecord[]>();
  for (const key of logKeys) wires.set(key, await wiresOf(c, key));
  await stopAll(b, c);
  const owner = await reopen(placeA);
  await act(owner, (it, pool) => it.endMembership(pool, userOf(c)));
  const read = async (key: string, from: number) => wires.get(key)?.slice(from) ?? [];
  const claims = [...wires].map(([key, { length }]) => [key, length] as const);
  const witness = [{ user: undefined, read }, claims] as const;
  const keepsUnasked = async (isProof = (_: WireRecord) => true) => {
    await world.time.settled(owner.openPool.review.keepProven(...witness, isProof));
    return [...owner.openPool.logs.ends.ruledLogs()].length > 0;
  };
  return { world, owner, placeA, placeB, logKeys, wires, witness, keepsUnasked };
}
const writeLate = (c: TestClient) => say(c, 'late');

t.test("[BOX-20] no deletion, edit, rule or lost device's record is kept unasked", async (t) => {
  const steps: Record<string, Parameters<typeof withWitness>[0]> = {
    deletion: (c, id) => act(c, (it, pool) => it.retract(pool, id)),
    edit: (c, id) => act(c, (it, pool) => it.editText(pool, id, 'edited')),
    rule: (c) => act(c, (it, pool) => it.setRules(pool, { keptDays: 1 })),
    'what follows one': async (c, id) => {
      await act(c, (it, pool) => it.editText(pool, id, 'edited'));
      await act(c, (it, pool) => it.react(pool, id, '👍', true));
    },
  };
  for (const [name, step] of Object.entries(steps)) {
    const { owner, keepsUnasked } = await withWitness(step);
    t.notOk(await keepsUnasked(), name);
    await owner.stop();
  }
  const { owner, logKeys, keepsUnasked } = await withWitness(writeLate);
  const device = owner.openPool.members.device(logKeys[0].split('/')[0] ?? '') ?? {
    revocation: undefined,
  };
  pretend(device, 'revocation', { isShutOut: true });
  t.notOk(await keepsUnasked(), 'a lost device');
  pretend(device, 'revocation', undefined);
  t.ok(await keepsUnasked(), 'a text');
  t.equal(owner.openPool.review.keptEnds().size, 1);
  pretend(owner.openPool.members, 'all', () => new Map());
  t.equal(
    owner.openPool.review.keptEnds().size,
    0,
    '[POOL-9] only who has the say corrects the chain',
  );
  await owner.stop();
});

t.test('[BOX-20] a call or another name holds back no later reaction', async (t) => {
  const { owner, logKeys, wires, keepsUnasked } = await withWitness(async (c, id) => {
    const of = new Uint8Array(32);
    await c.world.time.settled(c.openPool.writeSecond('ringTime', { v: 1, of, seconds: 30 }));
    await c.world.time.settled(c.openPool.writeSecond('alias', { v: 1, name: 'Skipper' }));
    await act(c, (it, pool) => it.react(pool, id, '👍', true));
  });
  t.ok(await keepsUnasked());
  t.equal(owner.openPool.logs.endOf(logKeys[1])?.count, wires.get(logKeys[1])?.length);
  await owner.stop();
});

t.test('[BOX-20] a proven record proves only those that lead to it', async (t) => {
  const { owner, logKeys, wires, keepsUnasked } = await withWitness(async (c) => {
    for (const text of ['earlier', 'between', 'proven', 'later']) await say(c, text);
  });
  const [first] = logKeys;
  const all = wires.get(first) ?? [];
  const isProof = (wire: WireRecord) => wire === all.at(-2);
  wires.set(first, all.toSpliced(-3, 1));
  t.notOk(await keepsUnasked(isProof), 'one is missing');
  wires.set(first, all);
  t.ok(await keepsUnasked(isProof));
  t.equal(owner.openPool.logs.endOf(first)?.count, all.length - 1);
  await owner.stop();
});

t.test('[REC-16] nobody is asked about nothing', async (t) => {
  const asked = async (step: Parameters<typeof withWitness>[0], hasBodies = true) => {
    const { world, owner, wires, witness } = await withWitness(step);
    for (const [key, all] of hasBodies ? [] : wires)
      wires.set(
        key,
        all.map(({ record }) => ({ record })),
      );
    await world.time.settled(owner.openPool.review.readFrom(...witness));
    const questions = owner.openPool.review.questions();
    await owner.stop();
    return questions.map(({ messages, more, poolName }) => [messages.length, more, poolName]);
  };
  t.same(await asked((c) => act(c, (it) => it.renameMe('Cyd', 20))), [], 'their own name');
  const renamed = await asked((c) => act(c, (it, pool) => it.renamePool(pool, 'Quay')));
  t.same(renamed, [[0, 0, 'Quay']]);
  const pinned = await asked((c, id) => act(c, (it, pool) => it.markEntry(pool, id, 'pin', true)));
  t.same(pinned, [[0, 1, undefined]]);
  t.same(await asked(writeLate, false), [[0, 1, undefined]], 'a message that is hidden from them');
});

t.test('[REC-16] what was disowned is not asked about again, nor kept', async (t) => {
  const { world, owner, witness, logKeys } = await withWitness(writeLate);
  const { review } = owner.openPool;
  await world.time.settled(review.readFrom(...witness));
  t.ok(await world.time.settled(review.decide(review.questions()[0]?.id ?? '', false)));
  await world.time.pass(5_000);
  await world.time.settled(review.readFrom(...witness));
  t.same(review.questions(), []);
  const ends = () => logKeys.map((key) => owner.openPool.logs.ends.removalEndOf(key)?.count);
  const before = ends();
  await world.time.settled(review.keepProven(...witness, () => true));
  await world.time.pass(5_000);
  t.same(ends(), before);
  await owner.stop();
});

t.test('[REC-16] a witness shows its records only to a device that may rule', async (t) => {
  const { world, owner, placeB, logKeys } = await withWitness(writeLate);
  await owner.stop();
  const witness = await reopen(placeB);
  await world.time.pass(10_000);
  const { review, keeping, logs } = witness.openPool;
  const shownTo = async ({ deviceId: device, userId: user }: PoolInstance) => {
    const frames: ChannelFrame[] = [];
    const peer = {
      device,
      user,
      send: (it: ChannelFrame) => frames.push(it) > 0,
    } as Peer;
    review.addPeer(peer);
    const from = (logs.log(logKeys[0])?.length ?? 0) - 1;
    review.onFrame(peer, { type: 'askUnconfirmed', log: [...logIdOf(logKeys[0]), from] });
    await world.time.pass(1_000);
    review.removePeer(peer);
    return frames.map((it) => (it.type === 'unconfirmedRecords' ? it.records.length : it.type));
  };
  t.same(
    [await shownTo(owner.openPool), await shownTo(witness.openPool)],
    [['unconfirmed', 1], [0]],
  );
  pretend(keeping, 'sentTo', async () => []);
  t.same(await shownTo(owner.openPool), ['unconfirmed', 0], 'and only as that device gets records');
  await witness.stop();
});

t.test("[POOL-15] only a member's log for which a statement had no room is kept", async (t) => {
  const { world, a, b, c } = await threeInAPool();
  await say(c, 'in time');
  const [logKey] = logsOf(c);
  const { logs, chainEnds, review } = a.openPool;
  pretend(logs, 'endsOf', () => []);
  await stopAll(b, c);
  await act(a, (it, pool) => it.endMembership(pool, userOf(c)));
  const isKept = async () => {
    review.update();
    await world.time.pass(500);
    return [...logs.ends.ruledLogs()].includes(logKey);
  };
  t.notOk(await isKept(), 'it had room');
  pretend(chainEnds, 'isFull', () => true);
  const undo = pretend(chainEnds, 'names', () => true);
  t.notOk(await isKept(), 'a lost device');
  undo();
  t.ok(await isKept());
  await a.stop();
});
