// Who is in a call, and the signals between its devices.
import { encodeCbor } from '@rockpool/protocol';
import t from 'tap';
import { CALL_ALONE_IN_CHAT_MS, CALL_ALONE_MS } from '../../src/features/calls/limits.ts';
import type { CallEvents, CallSignal } from '../../src/index.ts';
import { act, join, threeInAPool, userOf } from '../../testing/conversation.ts';
import { furtherDevice, type TestClient, twoInAPool } from '../../testing/index.ts';
import { changeSent, connectionTo, sentBy } from '../../testing/relayed-pair.ts';

const VOICE = { hasMicrophone: true, hasCamera: false, hasScreen: false };
const OFFER: CallSignal = { kind: 'offer', round: 1, text: 'v=0\r\n' };

function caller(client: TestClient, poolId = client.pool.id) {
  const seen = {
    state: { others: [] } as Parameters<CallEvents['onState']>[0],
    signals: [] as CallSignal[],
  };
  const joining = client.rockpool.joinCall(poolId, VOICE, {
    onState: (state) => Object.assign(seen, { state }),
    onSignal: (_link, signal) => seen.signals.push(signal),
  });
  return { seen, joining, link: () => seen.state.others[0]?.link ?? '' };
}

async function enter(client: TestClient, poolId?: string) {
  const { joining, ...rest } = caller(client, poolId);
  const call = await client.succeeds(joining);
  await client.world.time.pass(1_000);
  return { call, ...rest };
}

t.test('[CALL-2] signals pass between the current sessions, also without servers', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  for (const client of [a, b, c]) client.breakNodePath();
  const [ada, ben] = [await enter(a), await enter(b)];
  t.same(
    c.pool.callers?.map(({ userId }) => userId),
    [a, b].map(userOf),
  );
  t.same([ada, ben].map(({ seen }) => seen.state.others[0]?.isOffering).sort(), [false, true]);
  const frames = sentBy(a);
  ada.call.signal(ada.link(), OFFER);
  ada.call.setMedia({ ...VOICE, hasCamera: true });
  await world.time.pass(1_000);
  t.same(ben.seen.signals, [OFFER]);
  t.has(ben.seen.state.others, [{ userId: userOf(a), hasCamera: true }]);

  const chainEntryBefore = ada.link();
  const again = await enter(b);
  t.equal(ben.seen.state.end, 'left');
  t.not(ada.link(), chainEntryBefore);
  for (const frame of frames) if (frame.type === 'live') connectionTo(a, b).send(frame);
  await world.time.pass(1_000);
  t.same(again.seen.signals, [], 'a signal for the former session is ignored');
  again.call.leave();
  await world.time.pass(1_000);
  t.same([ada.seen.state.others, c.pool.callers?.length], [[], 1]);
});

t.test('[CALL-1] a call has six devices, also if more join at once', async (t) => {
  const { world, a, b } = await twoInAPool();
  const all = [a, b];
  while (all.length < 7) all.push(await join(a, world.device()));
  await world.time.until('all are connected', () => all.every((it) => it.connectedDevices === 6));
  const callers = all.map((it) => caller(it));
  await world.time.pass(2_000);
  const [out, ...more] = callers.filter(({ seen }) => seen.state.end === 'full');
  t.same(more, []);
  t.equal(callers.filter(({ seen }) => seen.state.others.length === 5).length, 6);
  const late = all[callers.findIndex(({ seen }) => seen === out?.seen)] ?? a;
  t.equal(await late.failureOf(caller(late).joining), 'CALL_FULL');
  await all.find((it) => it !== late)?.losePower();
  await world.time.pass(9_000);
  const { seen } = await enter(late);
  const stayed = callers.filter((it) => it.seen.state.end === undefined);
  const met = stayed.filter((it) =>
    it.seen.state.others.some(({ userId }) => userId === userOf(late)),
  );
  t.same([seen.state.end, met.length], [undefined, 5], 'the place of a vanished caller is free');
});

t.test('[CALL-1] where only owners write, members join calls but start none', async (t) => {
  const { a, b } = await twoInAPool();
  await act(a, (rockpool, pool) => rockpool.setRules(pool, { writers: 'owners' }));
  t.equal(await b.failureOf(caller(b).joining), 'POOL_OWNERS_WRITE');
  const ada = await enter(a);
  const ben = await enter(b);
  t.equal(ada.seen.state.others.length, 1);
  await act(a, (rockpool, pool) => rockpool.endMembership(pool, userOf(b)));
  t.same([ada.seen.state.others, ben.seen.state.end], [[], 'left']);
});

t.test('[CALL-1] a newcomer who claims to have come first pushes nobody out', async (t) => {
  const { world, a, b } = await twoInAPool();
  const all = [a, b];
  while (all.length < 6) all.push(await join(a, world.device()));
  const intruder = await join(a, world.device());
  const callers = [];
  for (const client of all) callers.push(await enter(client));
  await world.time.pass(11_000);
  const claim = {
    session: new Uint8Array(16),
    since: 0,
    microphone: 1,
    camera: 0,
    screen: 0,
    beat: 0,
  };
  intruder.openPool.topics.add('call', (deps) => {
    deps.announce(encodeCbor(claim));
    return { onFrame() {}, onAnnounced() {}, wanted: () => [], stop() {} };
  });
  await world.time.pass(2_000);
  const partners = callers.flatMap(({ seen }) => seen.state.others.map(({ userId }) => userId));
  t.same([partners.length, partners.includes(userOf(intruder))], [30, false]);
});

t.test('[CALL-4] a caller that vanishes is gone within 10 s, and may come back', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  const ada = await enter(a);
  await enter(b);
  const link = ada.link();
  const seen = () => [
    a.pool.callers?.length,
    c.pool.callers?.length,
    ada.seen.state.others[0]?.isSilent,
  ];
  for (let second = 0; second < 20; second++) {
    await world.time.pass(1_000);
    t.same(seen(), [2, 2, false]);
  }
  changeSent(b, { control: () => undefined });
  await world.time.pass(9_000);
  t.same(seen(), [1, 1, true], 'also for a member who is not in the call');
  changeSent(b, {});
  await world.time.pass(4_000);
  t.same([...seen(), ada.link()], [2, 2, false, link], 'the connection for sound was kept');
});

/** Two people who have an open private chat. */
async function inAChat() {
  const two = await twoInAPool();
  const { world, a, b } = two;
  const { poolId: id } = await a.succeeds(a.rockpool.startChat(a.pool.id, userOf(b)));
  await a.succeeds(a.rockpool.sendText(id, 'May I call?'));
  await world.time.pass(3_000);
  await b.succeeds(b.rockpool.startChat(b.pool.id, userOf(a)));
  await world.time.pass(5_000);
  return { ...two, id };
}

const OVER = { others: [], end: 'left', reason: 'over' };
const ALONE = { others: [], end: 'left', reason: 'alone' };

t.test('[CALL-5] in a private chat, hanging up ends the call on all devices', async (t) => {
  const { world, a, b, placeA, placeB, id } = await inAChat();
  const [{ client: a2 }, { client: b2 }] = [
    await furtherDevice(placeA),
    await furtherDevice(placeB),
  ];
  await world.time.pass(20_000);
  const adas = [await enter(a, id), await enter(a2, id)];
  const bens = [await enter(b, id), await enter(b2, id)];
  const states = async (hangsUp: (typeof bens)[number] | undefined) => {
    hangsUp?.call.leave();
    await world.time.pass(1_000);
    return adas.map(({ seen }) => seen.state);
  };
  t.same(
    (await states(bens[0])).map(({ end }) => end),
    [undefined, undefined],
    'one device of two',
  );
  t.same(await states(bens[1]), [OVER, OVER]);
});

t.test('[CALL-5] in a private chat, a call that is declined or not answered ends', async (t) => {
  const { world, a, b, id } = await inAChat();
  const chatOf = ({ view }: TestClient) => view.pools.find((it) => it.id === id);
  const call = async () => {
    const { seen } = await enter(a, id);
    await a.succeeds(a.rockpool.ring(id));
    await world.time.pass(1_000);
    return seen;
  };
  const declined = await call();
  await b.succeeds(b.rockpool.declineCall(id, chatOf(b)?.incomingCall?.entryId ?? ''));
  await world.time.pass(1_000);
  t.same(declined.state, OVER);
  const unanswered = await call();
  await world.time.pass(CALL_ALONE_IN_CHAT_MS - 4_000);
  t.equal(unanswered.state.end, undefined);
  await world.time.pass(4_000);
  t.same([unanswered.state, chatOf(b)?.callers], [OVER, undefined]);
  const lines = chatOf(b)?.entries.flatMap((it) => (it.kind === 'text' && it.ring?.state) || []);
  t.same(lines, ['declined', 'missed']);
});

t.test(
  '[CALL-5] a call waits for a partner who reloads or is cut off, but not for ever',
  async (t) => {
    const { world, a, b, id } = await inAChat();
    const ada = await enter(a, id);
    (await enter(b, id)).call.leave({ isAway: true });
    await world.time.pass(CALL_ALONE_IN_CHAT_MS - 5_000);
    await enter(b, id);
    const ben = await enter(b, id);
    changeSent(b, { control: () => undefined });
    await world.time.pass(15_000);
    changeSent(b, {});
    await world.time.pass(2 * CALL_ALONE_IN_CHAT_MS);
    for (const { seen } of [ada, ben])
      t.same([seen.state.end, seen.state.others.length], [undefined, 1]);
    await b.losePower();
    await world.time.pass(80_000);
    t.same(ada.seen.state, ALONE);
  },
);

t.test('[CALL-5] in a pool, the last caller stays for five minutes', async (t) => {
  const { world, a, b } = await twoInAPool();
  const ada = await enter(a);
  const ben = await enter(b);
  await world.time.pass(CALL_ALONE_MS);
  ben.call.leave();
  await world.time.pass(CALL_ALONE_MS - 1_000);
  t.equal(ada.seen.state.end, undefined);
  await world.time.pass(2_000);
  t.same([ada.seen.state, b.pool.callers], [ALONE, undefined]);
});

t.test('both sides of a call count its length from the second join', async (t) => {
  const { world, a, b } = await threeInAPool();
  const ada = await enter(a);
  await world.time.pass(20_000);
  t.equal(ada.seen.state.lastedMs, undefined);
  const ben = await enter(b);
  await world.time.pass(9_000);
  for (const { seen } of [ada, ben])
    t.ok(Math.abs((seen.state.lastedMs ?? 0) - 10_000) <= 1_100, `${seen.state.lastedMs}`);
});
