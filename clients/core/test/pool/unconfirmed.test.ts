// A remover may lack what others have received from the removed. Nothing that they have seen vanishes for that reason.

import { EARLY_LOG_ENDS_MAX, toHex } from '@rockpool/protocol';
import t from 'tap';
import { HIDDEN_RECORDS_KEPT_MS } from '../../src/records/limits.ts';
import {
  act,
  join,
  messageAt,
  restart,
  say,
  storedText,
  threeInAPool,
  userOf,
} from '../../testing/conversation.ts';
import { endInVersion1 } from '../../testing/early-end.ts';
import { fileOf, furtherDevice, reopen, stopAll, type TestClient } from '../../testing/index.ts';

const DAY_MS = 24 * 3_600_000;

const settle = ({ world }: TestClient) => world.time.pass(30_000);
const jpeg = (mark: number) => new Uint8Array([0xff, 0xd8, 0xff, 0xe0, mark, 0xff, 0xd9]);

/** What a person sees of the messages. */
function shown({ pool }: TestClient): readonly string[] {
  return pool.entries.flatMap((entry) => {
    if (entry.kind === 'retracted') return ['(deleted)'];
    if (entry.kind !== 'text' && entry.kind !== 'file') return [];
    return [(entry.kind === 'text' ? entry.text : entry.name) + (entry.isUnconfirmed ? ' ?' : '')];
  });
}

async function answer(client: TestClient, keeps: boolean): Promise<void> {
  const [question] = client.pool.unconfirmed ?? [];
  await client.succeeds(client.rockpool.decideUnconfirmed(client.pool.id, question!.id, keeps));
  await settle(client);
}

/** C edits, deletes and writes while the owner A is away, and B gets it. Then A, alone, removes C. */
async function removedByAnAbsentOwner() {
  const { world, placeA, placeB, placeC, a, b, c } = await threeInAPool();
  const [price, code] = [await say(c, 'Hut is 40 each'), await say(c, 'Door code 4711')];
  await a.stop();
  await act(c, (it, pool) => it.editText(pool, price, 'Hut is 55 each'));
  await act(c, (it, pool) => it.retract(pool, code));
  await say(c, 'The key is with the baker');
  await c.succeeds(c.rockpool.offerFile(c.pool.id, fileOf('costs.csv', new Uint8Array(99))));
  await settle(c);
  await stopAll(b, c);
  const owner = await reopen(placeA);
  await act(owner, (it, pool) => it.endMembership(pool, userOf(c)));
  return { world, owner, placeA, placeB, placeC, removed: c };
}

const BEFORE = ['Hut is 40 each', 'Door code 4711'];
const ALL = ['Hut is 55 each', '(deleted)', 'The key is with the baker', 'costs.csv'];
const MARKED = ['Hut is 55 each ?', '(deleted)', 'The key is with the baker ?', 'costs.csv ?'];

t.test('[REC-15] what a member had received before a removal stays, and is marked', async (t) => {
  const { world, owner, placeA, placeB } = await removedByAnAbsentOwner();
  let witness = await reopen(placeB);
  await settle(witness);
  t.same(shown(witness), MARKED);
  witness = await restart(witness, placeB);
  t.same(shown(witness), MARKED, 'also after a restart');
  const newcomer = await join(owner, world.device());
  await settle(newcomer);
  t.same([shown(owner), shown(newcomer)], [BEFORE, BEFORE], 'it is not passed on');
  t.notMatch(await storedText(placeA.store), /baker/);
  t.same([witness.pool.unconfirmed, newcomer.pool.unconfirmed], [undefined, undefined]);
  await stopAll(owner, witness, newcomer);
});

t.test('[REC-16] an owner is asked once, and then everybody has it', async (t) => {
  const { world, owner, placeB, removed } = await removedByAnAbsentOwner();
  let witness = await reopen(placeB);
  await settle(witness);
  t.match(owner.pool.unconfirmed, [
    {
      person: { userId: userOf(removed) },
      witnesses: [{ userId: userOf(witness) }],
      messages: [
        { kind: 'edit', text: 'Hut is 55 each' },
        {
          kind: 'deletion',
          text: removed.view.me?.name,
          writtenMs: owner.pool.entries.at(-2)?.timeMs,
        },
        { kind: 'text', text: 'The key is with the baker' },
        { kind: 'file', text: 'costs.csv' },
      ],
      more: 0,
    },
  ]);
  await answer(owner, true);
  t.same([shown(owner), shown(witness), owner.pool.unconfirmed], [ALL, ALL, undefined]);
  t.equal(owner.files[0]?.transfer.state, 'complete');
  t.equal(owner.pool.entries.filter(({ kind }) => kind === 'membership').length, 1);
  const { chainEnds } = owner.openPool;
  t.same(
    [...owner.openPool.logs.logs()].filter(
      ({ key, length }) => length > (chainEnds.endOf(key)?.count ?? length),
    ),
    [],
    '[POOL-9] the chain says so too',
  );
  await owner.stop();
  witness = await restart(witness, placeB);
  t.same(shown(witness), ALL);
  await witness.stop();
  t.equal(world.peers.openCount, 0);
});

t.test('the answer can be given after the witness has left', async (t) => {
  const { owner, placeB } = await removedByAnAbsentOwner();
  const witness = await reopen(placeB);
  await settle(witness);
  await witness.stop();
  await answer(owner, true);
  const again = await reopen(placeB);
  await settle(again);
  t.same([shown(owner), shown(again)], [ALL, ALL]);
  await stopAll(owner, again);
});

t.test('keeping the messages of somebody who has joined again does not remove them', async (t) => {
  const { world, owner, placeC } = await removedByAnAbsentOwner();
  const back = placeC.open(await owner.inviteFragment());
  await back.until('it has started', () => back.view.stage === 'signedIn');
  await settle(back);
  await back.succeeds(back.rockpool.acceptInvite());
  await settle(back);
  t.same(shown(back).slice(2), MARKED.slice(2), 'their own device keeps them too');
  await answer(owner, true);
  await say(back, 'Back again');
  const newcomer = await join(owner, world.device());
  await settle(newcomer);
  for (const client of [owner, back, newcomer]) t.same(shown(client), [...ALL, 'Back again']);
  t.equal(owner.pool.members.length, 4);
  await stopAll(owner, back, newcomer);
});

t.test('disowned records are hidden, and what they had deleted comes back', async (t) => {
  const { owner, placeB } = await removedByAnAbsentOwner();
  let witness = await reopen(placeB);
  await settle(witness);
  await answer(owner, false);
  t.same([shown(owner), shown(witness), owner.pool.unconfirmed], [BEFORE, BEFORE, undefined]);
  witness = await restart(witness, placeB);
  await settle(witness);
  t.same([shown(witness), owner.pool.unconfirmed], [BEFORE, undefined]);
  await stopAll(owner, witness);
});

t.test('until they are kept, they change no picture, pin, reaction or right', async (t) => {
  const { placeA, placeB, a, b, c } = await threeInAPool();
  await act(a, (it, pool) => it.setRole(pool, userOf(c), 'owner'));
  await act(a, (it, pool) => it.setPoolPicture(pool, jpeg(1)));
  const rules = await say(a, 'House rules');
  await act(c, (it, pool) => it.markEntry(pool, rules, 'pin', true));
  await act(c, (it, pool) => it.react(pool, rules, '👍', true));
  const stateOf = (client: TestClient) => {
    const { isPinned, reactions } = messageAt(client, rules);
    const { picture, rules: { writers } = {} } = client.pool;
    return { isPinned, reactions, picture, writers, shown: shown(client) };
  };
  const before = stateOf(a);
  await a.stop();
  await act(c, (it, pool) => it.setPoolPicture(pool, jpeg(2)));
  await act(c, (it, pool) => it.markEntry(pool, rules, 'pin', false));
  await act(c, (it, pool) => it.react(pool, rules, '👍', false));
  await act(c, (it, pool) => it.setRules(pool, { writers: 'owners' }));
  const after = stateOf(b);
  await stopAll(b, c);
  const owner = await reopen(placeA);
  await act(owner, (it, pool) => it.endMembership(pool, userOf(c)));
  let witness = await reopen(placeB);
  await settle(witness);
  t.same(stateOf(witness), before);
  witness = await restart(witness, placeB);
  t.same(stateOf(witness), before, 'as after a restart');
  await settle(witness);
  await answer(owner, true);
  t.same([stateOf(owner), stateOf(witness)], [after, after]);
  await stopAll(owner, witness);
});

t.test('a message whose deletion is disowned is said to be missing until it is back', async (t) => {
  const { placeA, placeB, a, b, c } = await threeInAPool();
  await act(a, (it, pool) => it.setRole(pool, userOf(c), 'owner'));
  const other = await say(b, 'Mine');
  await a.stop();
  await act(c, (it, pool) => it.retract(pool, other));
  await stopAll(b, c);
  let owner = await reopen(placeA);
  await act(owner, (it, pool) => it.endMembership(pool, userOf(c)));
  let witness = await reopen(placeB);
  await settle(witness);
  await witness.stop();
  await answer(owner, false);
  const [, log = ''] = owner.openPool.logs.ownKeys;
  const rulings = await a.world.time.settled(owner.openPool.logs.reader.read(log, 0, Infinity));
  await owner.stop();
  witness = await reopen(placeB);
  await a.world.time.settled(witness.openPool.peers.sync.receive(rulings.map(({ wire }) => wire)));
  await settle(witness);
  t.same([shown(witness), witness.pool.missing], [[], 1]);
  owner = await reopen(placeA);
  await settle(witness);
  t.same([shown(witness), witness.pool.missing], [['Mine'], undefined]);
  await stopAll(owner, witness);
});

t.test('only its own person rules on a lost device', async (t) => {
  const { placeB, placeC, a, b, c } = await threeInAPool();
  const { place, client: laptop } = await furtherDevice(placeC);
  await say(c, 'one');
  await settle(laptop);
  await laptop.stop();
  await say(c, 'two');
  await stopAll(b, c);
  const [log] = [...a.openPool.logs.logs()].filter(
    (it) => toHex(it.device) === c.view.me?.deviceId,
  );
  a.world.cluster.keepOut(a.tab);
  const again = await reopen(place);
  await again.succeeds(again.rockpool.shutOutDevice(c.view.me?.deviceId ?? ''));
  a.world.time.jump(DAY_MS);
  await again.until(
    'the logs end',
    () => again.openPool.chainEnds.names(toHex(log!.device)),
    DAY_MS,
  );
  await again.stop();
  a.world.cluster.letThrough(a.tab);
  const member = await reopen(placeB);
  await settle(member);
  t.same([shown(a), a.pool.unconfirmed], [['one', 'two ?'], undefined]);
  const logs = [[log!.device, log!.incarnation, log!.length, log!.head] as const];
  await a.world.time.settled(a.openPool.writeSecond('ruling', { v: 1, keeps: 1, logs }));
  await settle(a);
  t.same(shown(member), ['one', 'two ?'], 'an owner’s ruling does not count');
  const person = await reopen(place);
  await settle(person);
  t.match(person.pool.unconfirmed, [{ isOfLostDevice: true, messages: [{ text: 'two' }] }]);
  await answer(person, true);
  for (const client of [a, member, person]) t.same(shown(client), ['one', 'two']);
  await stopAll(a, member, person);
});

t.test('leaving from a device that is behind takes nothing from the others', async (t) => {
  const { placeC, a, b, c } = await threeInAPool();
  const { place, client: phone } = await furtherDevice(placeC);
  await settle(phone);
  await phone.stop();
  await say(c, 'from the laptop');
  await c.stop();
  for (const client of [a, b]) a.world.cluster.keepOut(client.tab);
  const stale = await reopen(place);
  await act(stale, (it, pool) => it.endMembership(pool, userOf(c)));
  for (const client of [a, b]) a.world.cluster.letThrough(client.tab);
  await settle(a);
  t.same(shown(b), ['from the laptop ?']);
  t.match(a.pool.unconfirmed, [{ witnesses: [{ userId: userOf(a) }] }]);
  await answer(a, true);
  t.same([shown(a), shown(b)], [['from the laptop'], ['from the laptop']]);
  await stopAll(a, b, stale);
});

t.test('[POOL-15] logs for which a statement has no room reach newcomers too', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  await say(c, 'in the 65th log');
  const logs = Array.from({ length: EARLY_LOG_ENDS_MAX }, (_, at) => {
    return [new Uint8Array(16).fill(at), 1, new Uint8Array(32)] as const;
  });
  await endInVersion1(a, c.openPool.self.user, logs);
  const newcomer = await join(a, world.device());
  await settle(newcomer);
  for (const client of [a, b, newcomer]) t.same(shown(client), ['in the 65th log']);
  t.equal(a.pool.unconfirmed, undefined);
  await stopAll(a, b, c, newcomer);
});

t.test('a log that ends with another record than the chain names is not confirmed', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  await say(c, 'one of two versions');
  const logs = a.openPool.logs
    .endsOf(c.view.me?.deviceId ?? '')
    .map(([incarnation, count]) => [incarnation, count, new Uint8Array(32).fill(1)] as const);
  await endInVersion1(a, c.openPool.self.user, logs);
  const newcomer = await join(a, world.device());
  await settle(newcomer);
  t.same([shown(b), shown(newcomer)], [['one of two versions ?'], []]);
  await stopAll(a, b, c, newcomer);
});

/** C writes before and after each of two key renewals, so three of its device ids share the same incarnations. */
async function withRenewedKeys() {
  const pool = await threeInAPool();
  const { world, c } = pool;
  await say(c, 'in spring');
  for (const texts of [['in summer', 'and again'], ['in autumn']]) {
    const former = c.view.me?.deviceId;
    world.cluster.accountsClusterVersion = 3;
    world.time.jump(61 * DAY_MS);
    await c.until('it has new keys', () => (c.view.me?.deviceId ?? former) !== former, DAY_MS);
    await settle(c);
    for (const text of texts) await say(c, text);
    await settle(c);
  }
  return pool;
}

const SEASONS = ['in spring', 'in summer', 'and again', 'in autumn'];

t.test('[POOL-15] what a former member wrote with each of their keys stays', async (t) => {
  for (const remover of ['a', 'c'] as const) {
    const { world, placeB, ...clients } = await withRenewedKeys();
    const { a, c } = clients;
    await act(clients[remover], (it, pool) => it.endMembership(pool, userOf(c)));
    const [b, newcomer] = [await restart(clients.b, placeB), await join(a, world.device())];
    await settle(newcomer);
    for (const client of [a, b, newcomer]) t.same(shown(client), SEASONS);
    t.equal(a.pool.unconfirmed, undefined);
    await stopAll(a, b, c, newcomer);
  }
});

t.test('[POOL-15] it also stays where b3f8dd52 has given those logs one name', async (t) => {
  const { world, placeB, a, b, c } = await withRenewedKeys();
  const devices = [...(a.openPool.members.all().get(userOf(c))?.devices.keys() ?? [])];
  const logs = devices.reverse().flatMap((id) => a.openPool.logs.endsOf(id));
  await endInVersion1(a, c.openPool.self.user, logs);
  const restarted = await restart(b, placeB);
  const newcomer = await join(a, world.device());
  await settle(newcomer);
  for (const client of [a, restarted, newcomer]) t.same(shown(client), SEASONS);
  await stopAll(a, restarted, c, newcomer);
});

t.test('[POOL-15] a log ends at its own last record among those of one name', async (t) => {
  const { world, a, b, c } = await withRenewedKeys();
  const { logs, members } = a.openPool;
  const [oldest = '', ...later] = members.all().get(userOf(c))?.devices.keys() ?? [];
  const log = [...logs.logs()].find(({ key }) => key.startsWith(oldest) && !logs.isSecond(key))!;
  const records = await world.time.settled(logs.reader.read(log.key, 0, log.length));
  const short = [log.incarnation, log.length - 1, records.at(-2)!.id] as const;
  const longer = [log.incarnation, log.length + 5, new Uint8Array(32).fill(1)] as const;
  const ends = [...later.reverse().flatMap((id) => logs.endsOf(id)), longer, short];
  await endInVersion1(a, c.openPool.self.user, ends);
  const fragment = await a.inviteFragment();
  await stopAll(a, b, c);
  const newcomer = world.device().open(fragment);
  await newcomer.succeeds(newcomer.rockpool.createAccount());
  await settle(newcomer);
  await world.time.settled(newcomer.openPool.peers.sync.receive(records.map(({ wire }) => wire)));
  t.equal(newcomer.openPool.logs.log(log.key)?.length, log.length - 1);
  await newcomer.stop();
});

t.test(
  '[POOL-15] keeping what was written with the newest keys spares the older logs',
  async (t) => {
    const { world, placeA, placeB, a, b, c } = await withRenewedKeys();
    await a.stop();
    await say(c, 'in winter');
    await settle(c);
    await stopAll(b, c);
    const owner = await reopen(placeA);
    await act(owner, (it, pool) => it.endMembership(pool, userOf(c)));
    const witness = await reopen(placeB);
    await settle(witness);
    t.same(shown(witness), [...SEASONS, 'in winter ?']);
    await answer(owner, true);
    const newcomer = await join(owner, world.device());
    await settle(newcomer);
    for (const client of [owner, witness, newcomer])
      t.same(shown(client), [...SEASONS, 'in winter']);
    await stopAll(owner, witness, newcomer);
  },
);

t.test('[POOL-15] an owner who lacks the log of the newest keys is asked about it', async (t) => {
  const { world, placeA, placeB, a, b, c } = await threeInAPool();
  for (const text of ['one', 'two', 'three']) await say(c, text);
  await settle(c);
  const former = c.view.me?.deviceId ?? '';
  await a.stop();
  world.cluster.accountsClusterVersion = 3;
  world.time.jump(61 * DAY_MS);
  await c.until('it has new keys', () => (c.view.me?.deviceId ?? former) !== former, DAY_MS);
  await settle(c);
  await say(c, 'four');
  await settle(c);
  await stopAll(b, c);
  const owner = await reopen(placeA);
  await settle(owner);
  await act(owner, (it, pool) => it.endMembership(pool, userOf(c)));
  const witness = await reopen(placeB);
  await settle(witness);
  t.same(shown(witness), ['one', 'two', 'three', 'four ?']);
  await answer(owner, true);
  const newcomer = await join(owner, world.device());
  await settle(newcomer);
  for (const client of [owner, witness, newcomer])
    t.same(shown(client), ['one', 'two', 'three', 'four']);
  await stopAll(owner, witness, newcomer);
});

t.test('[POOL-15] so is one who lacks a log of older keys', async (t) => {
  const { world, a, b, c } = await withRenewedKeys();
  const { logs } = a.openPool;
  const [oldest] = a.openPool.members.all().get(userOf(c))?.devices.keys() ?? [];
  // A sync begins with the newest logs, and can be interrupted before the oldest.
  const endsOf = logs.endsOf.bind(logs);
  logs.endsOf = (device) => (device === oldest ? [] : endsOf(device));
  await act(a, (it, pool) => it.endMembership(pool, userOf(c)));
  logs.endsOf = endsOf;
  await settle(a);
  t.same(shown(b), ['in spring ?', ...SEASONS.slice(1)]);
  await answer(a, true);
  const newcomer = await join(a, world.device());
  await settle(newcomer);
  for (const client of [a, b, newcomer]) t.same(shown(client), SEASONS);
  await stopAll(a, b, c, newcomer);
});

t.test('the ends of a first removal hold after a second one by an empty device', async (t) => {
  const { world, placeA, placeC, a, b, c } = await threeInAPool();
  await say(c, 'first membership');
  const { place, client: second } = await furtherDevice(placeA);
  await act(a, (it, pool) => it.endMembership(pool, userOf(c)));
  const keys = [...a.openPool.logs.logs()]
    .filter(({ device }) => toHex(device) === c.openPool.deviceId)
    .map(({ key }) => key);
  const endsAt = ({ openPool }: TestClient) => keys.map((key) => openPool.chainEnds.endOf(key));
  const [fragment, first] = [await a.inviteFragment(), endsAt(a)];
  await stopAll(a, b, c, second);
  const back = placeC.open(fragment);
  await back.until('it has started', () => back.view.stage === 'signedIn');
  await back.succeeds(back.rockpool.acceptInvite());
  await back.stop();
  const { client: empty } = await furtherDevice(place);
  await empty.until('it has the pool', () => empty.view.pools.length === 1);
  await act(empty, (it, pool) => it.endMembership(pool, userOf(c)));
  t.same(endsAt(empty), first);
  t.ok(first.some((end) => end !== undefined && end.count > 0));
  await empty.stop();
  t.equal(world.peers.openCount, 0);
});

t.test('who was away gets what a former member wrote on a device unknown to them', async (t) => {
  const { placeB, placeC, a, b, c } = await threeInAPool();
  await b.stop();
  const { client: phone } = await furtherDevice(placeC);
  await settle(phone);
  await say(phone, 'from my new phone');
  await act(a, (it, pool) => it.endMembership(pool, userOf(c)));
  const late = await reopen(placeB);
  await settle(late);
  t.same(shown(late), ['from my new phone']);
  await stopAll(a, late, c, phone);
});

t.test(
  '[REC-15] what a thief wrote too late is marked before the chain ends the log',
  async (t) => {
    const { world, placeA, placeC, a, b, c } = await threeInAPool();
    await say(c, 'in time');
    await b.stop();
    for (const { tab } of [a, c]) world.cluster.keepOut(tab);
    const { client: phone } = await furtherDevice(placeC);
    await phone.succeeds(phone.rockpool.shutOutDevice(c.view.me?.deviceId ?? ''));
    await settle(phone);
    await phone.stop();
    await say(c, 'too late');
    world.cluster.letThrough(a.tab);
    await settle(a);
    t.same(shown(a), ['in time', 'too late ?']);
    const again = await restart(a, placeA);
    t.same(shown(again), ['in time', 'too late ?']);
    await stopAll(again, c);
  },
);

t.test('[REC-16] what is disowned is hidden, and deleted after a month', async (t) => {
  const { world, owner, placeB } = await removedByAnAbsentOwner();
  const witness = await reopen(placeB);
  await settle(witness);
  await answer(owner, false);
  await owner.stop();
  const again = await restart(witness, placeB);
  t.same(shown(again), BEFORE);
  t.match(await storedText(placeB.store), 'baker', 'kept, because a later ruling may keep it');
  await again.stop();
  await world.time.pass(HIDDEN_RECORDS_KEPT_MS);
  const later = await reopen(placeB);
  await settle(later);
  t.notMatch(await storedText(placeB.store), 'baker');
  t.same(shown(later), BEFORE);
  await later.stop();
});

t.test('a question does not show messages that have expired', async (t) => {
  const { world, owner, placeB } = await removedByAnAbsentOwner();
  const witness = await reopen(placeB);
  await settle(witness);
  await witness.stop();
  t.match(owner.pool.unconfirmed, [{ messages: { length: 4 } }]);
  world.time.jump(2 * 24 * 3_600_000);
  await settle(owner);
  await act(owner, (it, pool) => it.setRules(pool, { keptDays: 1 }));
  await settle(owner);
  t.same(owner.pool.unconfirmed?.[0]?.messages, []);
  await owner.stop();
});

for (const way of ['connection', 'mailbox'] as const) {
  t.test(
    `[REC-15] what precedes a fork counts, once a ${way} brings the named branch`,
    async (t) => {
      const { world, a, b, c, placeA, placeB, placeC } = await threeInAPool();
      const visit = async (
        place: typeof placeA,
        run?: (client: TestClient) => Promise<unknown>,
      ) => {
        const client = await reopen(place);
        await run?.(client);
        await settle(client);
        const seen = [shown(client), client.pool.marked?.map(({ id }) => id) ?? []];
        await client.stop();
        return seen;
      };
      await act(a, (it, pool) => it.setRole(pool, userOf(c), 'owner'));
      const id = await say(c, 'before the backup');
      await act(c, (it, pool) => it.markEntry(pool, id, 'pin', true));
      const backup = placeC.copy();
      await a.stop();
      await say(c, 'one branch');
      await act(c, (it, pool) => it.react(pool, id, '👍', true));
      await stopAll(b, c);
      const [owner, restored] = [await reopen(placeA), await reopen(backup)];
      await settle(owner);
      await say(restored, 'the named branch');
      await act(restored, (it, pool) => it.react(pool, id, '🎉', true));
      await restored.stop();
      await act(owner, (it, pool) => it.endMembership(pool, userOf(c)));
      if (way === 'mailbox') {
        world.cluster.mailbox.state = 'up';
        await owner.stop();
        await visit(placeA, (it) => act(it, (engine, pool) => engine.setMailbox(pool, true)));
        for (const place of [placeB, placeA, placeB, placeA]) await visit(place);
      }
      const expected = [['before the backup', 'one branch ?'], [id]];
      t.same(await visit(placeB), expected);
      await owner.stop();
      world.cluster.mailbox.state = 'down';
      t.same(await visit(placeB), expected, 'also after a restart');
    },
  );
}
