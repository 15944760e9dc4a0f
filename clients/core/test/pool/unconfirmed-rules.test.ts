// Until a ruling, a removal makes no device delete more or reveal more than before.

import t from 'tap';
import type { PoolRules } from '../../src/index.ts';
import { applyWitnessedRules } from '../../src/pool/removal/witnessed-rules.ts';
import { DAY_MS, threeApart, visit } from '../../testing/apart.ts';
import {
  act,
  join,
  openWithSlowWrites,
  restart,
  say,
  threeInAPool,
  userOf,
} from '../../testing/conversation.ts';
import {
  furtherDevice,
  reopen,
  stopAll,
  type TestClient,
  type TestDevice,
} from '../../testing/index.ts';

const settle = ({ world }: TestClient) => world.time.pass(30_000);
const setRules = (client: TestClient, rules: Partial<PoolRules>) =>
  act(client, (it, pool) => it.setRules(pool, rules));

/** The owner C acts while the owner A is away, and B gets it. Then A, alone, removes C and leaves. */
async function afterRemoval(
  rules: Partial<PoolRules>,
  steps: (c: TestClient, b: TestClient) => Promise<unknown>,
) {
  const { world, placeA, placeB, a, b, c } = await threeInAPool();
  await act(a, (it, pool) => it.setRole(pool, userOf(c), 'owner'));
  await setRules(a, rules);
  await say(b, 'early');
  await settle(a);
  await a.stop();
  await steps(c, b);
  await settle(c);
  await stopAll(b, c);
  await visit(placeA, (owner) => act(owner, (it, pool) => it.endMembership(pool, userOf(c))));
  const witness = await reopen(placeB);
  await settle(witness);
  return { world, placeA, placeB, witness };
}

async function rule(owner: TestClient, keeps: boolean): Promise<void> {
  await settle(owner);
  const id = owner.pool.unconfirmed?.[0]?.id ?? '';
  await act(owner, (it, pool) => it.decideUnconfirmed(pool, id, keeps));
  await settle(owner);
}

for (const keptDays of [0, 30]) {
  t.test(`[REC-15] a time limit that was raised to ${keptDays} does not return`, async (t) => {
    const { placeA, placeB, witness } = await afterRemoval({ keptDays: 7 }, async (c) => {
      await setRules(c, { keptDays });
      c.world.time.jump(9 * DAY_MS);
    });
    t.same([witness.texts, witness.pool.rules?.keptDays], [['early'], keptDays]);
    const again = await restart(witness, placeB);
    await settle(again);
    t.same(again.texts, ['early'], 'also after a restart');
    const owner = await reopen(placeA);
    await rule(owner, true);
    t.same([owner.texts, again.texts], [['early'], ['early']]);
    await stopAll(owner, again);
  });
}

t.test('[REC-15] nor does it return for a moment while a slow store is read', async (t) => {
  const { world, placeA, placeB, a, b, c } = await threeInAPool();
  await act(a, (it, pool) => it.setRole(pool, userOf(c), 'owner'));
  await setRules(a, { keptDays: 7 });
  await a.stop();
  await setRules(c, { keptDays: 0 });
  await say(c, 'lifted');
  await act(c, (it, pool) => it.react(pool, c.pool.entries.at(-1)?.id ?? '', '👍', true));
  await stopAll(b, c);
  await visit(placeA, (owner) => act(owner, (it, pool) => it.endMembership(pool, userOf(c))));
  world.cluster.stopAll();
  const slow = await openWithSlowWrites(placeB, 0, 100);
  const limits = new Set<number | undefined>();
  slow.rockpool.subscribe(() => limits.add(slow.pool.rules?.keptDays));
  world.cluster.startAll();
  await settle(slow);
  t.same([slow.pool.members.length, [...limits]], [2, [0]]);
  await slow.stop();
});

t.test('[REC-15] it returns once the change is disowned', async (t) => {
  const { placeA, witness } = await afterRemoval({ keptDays: 7 }, (c) =>
    setRules(c, { keptDays: 0, history: 'sinceJoining' }),
  );
  const owner = await reopen(placeA);
  await settle(owner);
  const [question] = owner.pool.unconfirmed ?? [];
  t.same(question?.rules, { keptDays: 0, history: 'sinceJoining' }, '[REC-16] it lists them');
  await rule(owner, false);
  t.equal(witness.pool.rules?.keptDays, 7);
  await stopAll(owner, witness);
});

t.test('[REC-15] an unconfirmed shorter limit deletes nothing further', async (t) => {
  const { world, witness } = await afterRemoval({}, (c) => setRules(c, { keptDays: 7 }));
  world.time.jump(9 * DAY_MS);
  await world.time.pass(11 * 60_000);
  t.same(witness.texts, ['early']);
  await witness.stop();
});

for (const [before, after] of [
  ['all', 'sinceJoining'],
  ['sinceJoining', 'all'],
] as const) {
  t.test(`[REC-15] a newcomer gets no history after a change to ${after}`, async (t) => {
    const { world, placeA, placeB, witness } = await afterRemoval({ history: before }, (c) =>
      setRules(c, { history: after }),
    );
    await witness.stop();
    const invite = await visit(placeA, (owner) => owner.inviteFragment());
    const newcomer = world.device().open(invite);
    await newcomer.succeeds(newcomer.rockpool.createAccount());
    const again = await reopen(placeB);
    await settle(again);
    await say(again, 'welcome');
    await settle(again);
    t.same(newcomer.texts, ['welcome']);
    await stopAll(again, newcomer);
  });
}

t.test('[REC-15] a newcomer keeps the history that the removed had opened', async (t) => {
  const places: TestDevice[] = [];
  const { witness } = await afterRemoval({ history: 'sinceJoining' }, async (c) => {
    places.push(c.world.device());
    const joined = await join(c, places[0]!);
    await setRules(c, { history: 'all' });
    await settle(c);
    await joined.stop();
  });
  await witness.stop();
  const newcomer = await reopen(places[0]!);
  await settle(newcomer);
  t.same(newcomer.texts, ['early']);
  await newcomer.stop();
});

t.test('[REC-15] a message that the removed had deleted stays so until a ruling', async (t) => {
  const { placeA, placeB, witness } = await afterRemoval({}, (c, b) =>
    act(c, (it, pool) => it.retract(pool, b.pool.entries.at(-1)?.id ?? '')),
  );
  const owner = await reopen(placeA);
  const again = await restart(witness, placeB);
  await settle(again);
  const line = again.pool.entries.find(({ kind }) => kind === 'retracted');
  t.same([again.texts, owner.texts], [[], ['early']]);
  t.hasProp(line ?? {}, 'by', 'it does not seem as if the author had deleted it');
  await rule(owner, false);
  t.same(again.texts, ['early']);
  await stopAll(owner, again);
});

t.test('[REC-16] the question says that the removed has switched the mailbox', async (t) => {
  const { placeA, witness } = await afterRemoval({}, (c) => {
    c.world.cluster.mailbox.state = 'up';
    return c.world.time.settled(
      c.openPool.writeSecond('setting', { v: 1, key: 'mailbox', value: 'on' }),
    );
  });
  const owner = await reopen(placeA);
  await settle(owner);
  t.equal(owner.pool.unconfirmed?.[0]?.hasMailbox, true);
  await stopAll(owner, witness);
});

t.test('[REC-15] a mailbox that the removed had turned off gets no uploads', async (t) => {
  const { world, mailbox, a, b, c, userC } = await threeApart();
  await visit(a, (owner) => act(owner, (it, pool) => it.setRole(pool, userC, 'owner')));
  mailbox.state = 'down';
  await visit(b, () => visit(c, (owner) => act(owner, (it, pool) => it.setMailbox(pool, false))));
  await visit(a, (owner) => act(owner, (it, pool) => it.endMembership(pool, userC)));
  mailbox.state = 'up';
  const witness = await reopen(b);
  await world.time.pass(30_000);
  t.notOk(witness.pool.mailbox?.isOn);
  await witness.stop();
});

t.test('[CLI-22] rules and deletions beyond a gap count in the same way', async (t) => {
  const { world, placeA, placeB, a, b, c } = await threeInAPool();
  await act(a, (it, pool) => it.setRole(pool, userOf(c), 'owner'));
  await setRules(a, { keptDays: 7 });
  const [, regretted] = [await say(b, 'early'), await say(b, 'regretted')];
  await settle(a);
  await stopAll(a, b);
  await setRules(c, { confirmations: 2 });
  await setRules(c, { keptDays: 0 });
  await setRules(c, { writers: 'owners' });
  await act(c, (it, pool) => it.retract(pool, regretted));
  const [, log = ''] = c.openPool.logs.ownKeys;
  const loose = (await world.time.settled(c.openPool.logs.reader.read(log, 0, Infinity))).slice(-3);
  await c.stop();
  await visit(placeB, ({ openPool }) =>
    world.time.settled(openPool.peers.sync.receive(loose.map(({ wire }) => wire))),
  );
  await visit(placeA, (owner) => act(owner, (it, pool) => it.endMembership(pool, userOf(c))));
  let witness = await reopen(placeB);
  const owner = await reopen(placeA);
  for (const when of ['running', 'restarted']) {
    await settle(witness);
    t.same(witness.texts, ['early'], when);
    t.has(witness.pool.rules, { keptDays: 0, writers: 'everybody' }, when);
    witness = await restart(witness, placeB);
  }
  await stopAll(owner, witness);
});

t.test(
  '[REC-18] a device that gets messages from a witness gets the rules that protect them',
  async (t) => {
    const { world, placeA, placeB, witness } = await afterRemoval({ keptDays: 7 }, async (c) => {
      await setRules(c, { history: 'sinceJoining', keptDays: 0, writers: 'owners' });
    });
    const { place, client: phone } = await furtherDevice(placeB);
    await settle(phone);
    await witness.stop();
    world.time.jump(9 * DAY_MS);
    const again = await restart(phone, place);
    const rulesOf = ({ pool: { rules } }: TestClient) => [
      rules?.history,
      rules?.keptDays,
      rules?.writers,
    ];
    t.same([again.texts, rulesOf(again)], [['early'], ['sinceJoining', 0, 'everybody']]);
    const owner = await reopen(placeA);
    await settle(owner);
    t.same(rulesOf(owner), rulesOf(again), 'it passes them on');
    const newcomer = await join(owner, world.device());
    await settle(newcomer);
    t.same(newcomer.texts, []);
    const back = await reopen(placeB);
    await rule(owner, false);
    for (const client of [owner, again]) t.same(rulesOf(client), ['all', 7, 'everybody']);
    await stopAll(owner, again, newcomer, back);
  },
);

t.test('[REC-18] a witness cannot make others delete or reveal more', async (t) => {
  const rules = { keptDays: 30, history: 'sinceJoining' } as const;
  const { world, placeA, placeB, witness } = await afterRemoval(rules, async (c) => {
    await setRules(c, { history: 'all', keptDays: 1 });
    await act(c, (it, pool) =>
      it.retract(pool, c.pool.entries.findLast(({ kind }) => kind === 'text')?.id ?? ''),
    );
  });
  const { logs } = witness.openPool;
  const tails = logs.unconfirmed
    .awaitingRuling()
    .map(([key, length]) => logs.reader.read(key, logs.unconfirmed.from(key), length));
  const wires = (await world.time.settled(Promise.all(tails))).flat().map(({ wire }) => wire);
  await witness.stop();
  const owner = await reopen(placeA);
  const forged = wires.map((it) => ({
    ...it,
    record: it.record.with(-1, ~(it.record.at(-1) ?? 0)),
  }));
  const loose = () =>
    owner.openPool.logs.logsWithLoose().flatMap((it) => owner.openPool.logs.looseOf(it));
  await world.time.settled(applyWitnessedRules(owner.openPool.logs, forged));
  t.same([wires.length, loose().length], [3, 0]);
  await world.time.settled(applyWitnessedRules(owner.openPool.logs, wires));
  world.time.jump(2 * DAY_MS);
  await settle(owner);
  t.equal(loose().length, 1, 'the time limit');
  t.match([owner.texts, owner.pool.rules], [['early'], rules]);
  const back = await reopen(placeB);
  await rule(owner, false);
  const { ends } = owner.openPool.logs;
  const taken: unknown[] = [];
  const addFromPeer = async (...args: unknown[]) => taken.push(args) as never;
  await applyWitnessedRules({ ends, addFromPeer }, wires);
  const own = await world.time.settled(owner.openPool.logs.reader.readState());
  await applyWitnessedRules(
    { ends, addFromPeer },
    own.map(({ wire }) => wire),
  );
  t.same([loose(), taken], [[], []], 'nor is a disowned rule taken, or one of a member');
  await stopAll(owner, back);
});

t.test('[REC-18] such rules also come through the mailbox', async (t) => {
  const { a, b, c, userC } = await threeApart();
  await visit(a, (it) => act(it, (it, pool) => it.setRole(pool, userC, 'owner')));
  await visit(c, (it) => setRules(it, { history: 'sinceJoining' }));
  await visit(b);
  const phone = a.world.device(a.authenticator);
  await visit(phone, async (client) => {
    await client.succeeds(client.rockpool.signIn());
    await settle(client);
    await act(client, (it, pool) => it.endMembership(pool, userC));
  });
  const fresh = b.world.device(b.authenticator);
  await visit(fresh, (client) => client.succeeds(client.rockpool.signIn()));
  for (const place of [b, fresh, b, fresh]) await visit(place, settle);
  t.equal(await visit(fresh, ({ pool }) => pool.rules?.history), 'sinceJoining');
});
