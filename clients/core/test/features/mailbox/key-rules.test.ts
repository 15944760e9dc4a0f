// Each assertion fails for one condition of KeyRules alone; tools/mutants/ checks that.

import { toHex } from '@rockpool/protocol';
import t from 'tap';
import type { KeyStatement } from '../../../src/mailbox/forms.ts';
import { FOR_ALL, KeyRules } from '../../../src/mailbox/key-rules.ts';
import { act, join, threeInAPool, userOf } from '../../../testing/conversation.ts';
import { withoutDefaults } from '../../../testing/defaults.ts';
import { borrowedComputer, furtherDevice, stopAll } from '../../../testing/own-devices.ts';
import { pretend } from '../../../testing/pretend.ts';
import { type TestClient, twoInAPool } from '../../../testing/test-client.ts';
import { statementOf } from './kit.ts';

// These tests run the mailbox's parts step by step, which the engine's own must not do beside them.
withoutDefaults(t);

const rulesOf = ({ openPool }: TestClient) => new KeyRules(openPool);
const idsOf = (...clients: TestClient[]) => clients.map(({ openPool }) => openPool.deviceId);
const recipients = (client: TestClient, key: KeyStatement) =>
  rulesOf(client)
    .recipientsOf(key)
    .map(({ device }) => toHex(device));
const OTHER_HASH = new Uint8Array(32).fill(1);

t.test('[BOX-7] no key covers a removal that the chains here may lack', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  t.notOk(rulesOf(b).mayMissRemoval);
  for (const [object, value] of [
    [b.openPool.members, true],
    [b.engine.chains, (name: string) => name === 'pool'],
  ] as const) {
    const undo = pretend(object, 'isNewer', value);
    t.ok(rulesOf(b).mayMissRemoval, 'a chain is too new');
    undo();
  }
  world.cluster.keepOut(b.tab);
  await act(a, (it, pool) => it.endMembership(pool, userOf(c)));
  t.same([rulesOf(a).mayMissRemoval, rulesOf(b).mayMissRemoval], [false, true]);
  await stopAll(a, b, c);
});

t.test('[BOX-7] a key seals only if no membership has ended since its head', async (t) => {
  const { a, b, c } = await threeInAPool();
  const encrypts = (key: KeyStatement) => rulesOf(a).excludesAllEnded(key);
  const [earlier, former] = [statementOf(b.openPool), c.openPool.self];
  t.ok(encrypts(earlier));
  t.notOk(encrypts({ ...earlier, device: OTHER_HASH }), 'an unknown maker');
  const forked = { ...earlier, head: [earlier.head[0], OTHER_HASH] } as const;
  t.same([encrypts(forked), recipients(a, forked)], [false, []], '[BOX-8] another history');
  await act(a, (it, pool) => it.endMembership(pool, userOf(c)));
  t.same([encrypts(earlier), encrypts(statementOf(b.openPool))], [false, true]);
  t.notOk(encrypts(statementOf(b.openPool, { user: former.user, device: former.device })));
  await stopAll(a, b, c);
});

t.test('[BOX-7] a key seals only if it names the newest ending of each member', async (t) => {
  const { world, a, b, placeB } = await twoInAPool();
  const encrypts = (key: KeyStatement) => rulesOf(a).excludesAllEnded(key);
  for (const round of ['first', 'second']) {
    const { client: lost } = await furtherDevice(placeB);
    await world.time.pass(5_000);
    const [earlier, { deviceId, self }] = [statementOf(a.openPool), lost.openPool];
    await lost.stop();
    await act(b, (it) => it.shutOutDevice(deviceId));
    const key = statementOf(b.openPool);
    t.same(
      [encrypts(earlier), encrypts(key), rulesOf(a).mayMissRemoval],
      [false, true, false],
      round,
    );
    t.notOk(encrypts({ ...key, device: self.device }), 'the lost device claims its own ending');
    t.same(recipients(a, key), idsOf(a, b), '[BOX-8]');
    const revocations = key.endings.map(
      ([user, seq]) => [user, seq, OTHER_HASH.slice(16)] as const,
    );
    t.same(
      recipients(a, { ...key, endings: revocations }),
      idsOf(a),
      '[BOX-8] an ending that is not here',
    );
  }
  await stopAll(a, b);
});

t.test('[BOX-8] a borrowed computer gets no key, and its end needs no new one', async (t) => {
  const { a, b, placeB } = await twoInAPool();
  const cafe = await borrowedComputer(placeB);
  const [key, { deviceId }] = [statementOf(a.openPool), cafe.openPool];
  t.ok(a.openPool.device(deviceId));
  t.same(recipients(a, key), idsOf(a, b));
  await cafe.stop();
  await act(b, (it) => it.shutOutDevice(deviceId));
  t.same([a.openPool.device(deviceId), rulesOf(a).excludesAllEnded(key)], [undefined, true]);
  await stopAll(a, b);
});

t.test('[BOX-9] late members get no key for what was written before they joined', async (t) => {
  const { world, a, b } = await twoInAPool();
  await act(a, (it, pool) => it.setRules(pool, { history: 'sinceJoining' }));
  const c = await join(a, world.device());
  await world.time.pass(5_000);
  const [seq] = a.openPool.head;
  const d = await join(a, world.device());
  await world.time.pass(5_000);
  const [rules, nowMs] = [rulesOf(a), world.time.nowMs()];
  t.equal(rules.beforeFor({ poolSeq: 0, ms: 0 }), seq, 'the first of them decides');
  t.equal(rules.beforeFor({ poolSeq: a.openPool.head[0], ms: 0 }), FOR_ALL, 'it cites the joins');
  t.equal(rules.beforeFor({ poolSeq: 0, ms: nowMs }), FOR_ALL, 'it is later than the joins');
  const [narrow, wide] = [statementOf(a.openPool, { before: seq }), statementOf(a.openPool)];
  t.same([recipients(a, narrow), recipients(a, wide)], [idsOf(a, b), idsOf(a, b, c, d)]);
  const fits = (key: KeyStatement) => [seq, FOR_ALL].map((it) => rules.hasSameAudience(key, it));
  t.same([...fits(narrow), ...fits(wide)], [true, false, false, true]);
  const ofLate = statementOf(c.openPool, { before: seq });
  t.same([rules.excludesAllEnded(narrow), rules.excludesAllEnded(ofLate)], [true, false]);

  const isAdmitted = () => rulesOf(a).admits(userOf(c), seq);
  const undoInvite = pretend(a.openPool.authors, 'wasInvitedWithoutHistory', () => false);
  t.notOk(isAdmitted(), 'by the rule alone');
  undoInvite();
  const undoRule = pretend(a.openPool.rules, 'hidesHistoryFrom', () => undefined);
  t.notOk(isAdmitted(), 'by the invite alone');
  undoRule();
  await act(a, (it, pool) => it.setRules(pool, { history: 'all' }));
  t.ok(isAdmitted());
  await stopAll(a, b, c, d);
});

t.test('[CHAT-7] only the two people of a chat get the keys of its private records', async (t) => {
  const { world, a, b, c } = await threeInAPool();
  const [[seq], people] = [a.openPool.head, [a, b].map(userOf)];
  pretend(a.openPool.authors, 'openedChat', { seq, timeMs: 0, people, third: userOf(c) });
  pretend(a.openPool.keeping, 'isPrivate', () => true);
  const before = rulesOf(a).beforeFor({ poolSeq: 0, ms: world.time.nowMs() });
  t.same([before, recipients(a, statementOf(a.openPool, { before }))], [seq, idsOf(a, b)]);
  await stopAll(a, b, c);
});
