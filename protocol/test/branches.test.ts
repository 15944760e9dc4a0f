import fc from 'fast-check';
import t from 'tap';
import {
  BRANCH_ENTRIES_MAX,
  type BranchChainEntry,
  type Bytes,
  chooseBranch,
  peekPoolStatement,
  peekUserStatement,
  poolChainEntrySigners,
  revokedBy,
  toHex,
  userChainEntrySigners,
} from '../src/index.ts';
import {
  createTestKey,
  createTestPerson,
  createTestPool,
  type MemberChange,
} from '../testing/index.ts';
import { holdsForAll } from './holds-for-all.ts';

const name = (n: number): Bytes => new Uint8Array([n >> 8, n & 0xff]);
const ROOT = name(0);
/** Many times the usual duration, but less than an algorithm needs that compares all branches at every fork. */
const CPU_MAX_MICROSECONDS = 3_000_000;

/** Chain entry `n` after `prev`. It may revoke signers. */
function chainEntry(
  n: number,
  prev: number,
  signer = 900,
  revokes: readonly number[] = [],
): BranchChainEntry {
  return { hash: name(n), prev: name(prev), signers: [name(signer)], revokes: revokes.map(name) };
}

const tipOf = (chainEntries: readonly BranchChainEntry[]): string => {
  const choice = chooseBranch(ROOT, chainEntries);
  if (choice === undefined) return 'none';
  return choice.kind === 'taken'
    ? toHex(choice.tip)
    : `open ${choice.tips.map((tip) => toHex(tip)).join(' ')}`;
};
const taken = (n: number): string => toHex(name(n));

t.test('[DIR-16] the longer branch wins, and branches of equal length wait for a choice', (t) => {
  t.equal(tipOf([]), 'none');
  t.equal(tipOf([chainEntry(1, 0), chainEntry(2, 1)]), taken(2), 'a single branch wins');
  t.equal(tipOf([chainEntry(1, 0), chainEntry(2, 0), chainEntry(3, 2)]), taken(3));
  t.equal(tipOf([chainEntry(1, 0), chainEntry(2, 0)]), `open ${taken(1)} ${taken(2)}`);
  t.equal(tipOf([chainEntry(9, 8)]), 'none', 'a link that does not continue the chain is ignored');
  const deep = [
    chainEntry(1, 0),
    chainEntry(2, 1),
    chainEntry(3, 1),
    chainEntry(4, 3),
    chainEntry(5, 0),
    chainEntry(6, 5),
  ];
  t.equal(tipOf(deep), taken(4), 'a fork within the longer branch is decided in the same way');
  const tied = [chainEntry(1, 0), chainEntry(2, 1), chainEntry(3, 1), chainEntry(4, 0)];
  t.equal(tipOf(tied), `open ${taken(2)} ${taken(3)}`, 'the shorter branch is not offered');
  t.end();
});

t.test(
  '[DIR-17] a branch that revokes a signer of the other is taken, however long that one is',
  (t) => {
    const removal = chainEntry(1, 0, 900, [666]);
    const fork = Array.from({ length: 40 }, (_, at) =>
      chainEntry(100 + at, at === 0 ? 0 : 99 + at, 666),
    );
    t.equal(
      tipOf([removal, ...fork]),
      taken(1),
      'a removed signer cannot win with a longer branch',
    );
    t.equal(tipOf([...fork, removal]), taken(1));
    const before = [chainEntry(1, 0, 666), chainEntry(2, 1, 900, [666])];
    t.equal(
      tipOf([...before, chainEntry(3, 1, 666), chainEntry(4, 3, 666)]),
      taken(2),
      'links that both branches share do not count',
    );
    const mutual = [
      chainEntry(1, 0, 900, [666]),
      chainEntry(2, 0, 666, [900]),
      chainEntry(3, 2, 666),
    ];
    t.equal(
      tipOf(mutual),
      `open ${taken(1)} ${taken(3)}`,
      'if both branches revoke each other, a person chooses',
    );
    const circle = [
      chainEntry(1, 0, 901, [902]),
      chainEntry(2, 0, 902, [903]),
      chainEntry(3, 0, 903, [901]),
    ];
    t.equal(tipOf(circle), `open ${taken(1)} ${taken(2)} ${taken(3)}`);
    const within = [
      chainEntry(10, 0),
      chainEntry(11, 10, 901, [902]),
      chainEntry(12, 10, 902, [903]),
      chainEntry(13, 10, 903, [901]),
    ];
    const beside = [chainEntry(20, 0), chainEntry(21, 20)];
    const all = [11, 12, 13, 21].map(taken).join(' ');
    t.equal(
      tipOf([...within, ...beside]),
      `open ${all}`,
      'a cycle of revocations does not lose to a branch of equal length',
    );
    t.end();
  },
);

t.test('the choice is fast even with the maximum number of chain entries and many forks', (t) => {
  // At every step there is a fork with two sides of equal length, and the last chain entry has many successors.
  const [steps, chainEntries]: [number, BranchChainEntry[]] = [12, []];
  const add = (prev: number) => chainEntries.push(chainEntry(chainEntries.length + 1, prev));
  let at = 0;
  for (let left = steps; left > 0; left -= 1) {
    const next = add(at);
    for (let [side, more] = [at, left + 1]; more > 0; more -= 1) side = add(side);
    at = next;
  }
  while (chainEntries.length < BRANCH_ENTRIES_MAX) add(at);
  const before = process.threadCpuUsage();
  t.equal(chooseBranch(ROOT, chainEntries)?.kind, 'open');
  const { user } = process.threadCpuUsage(before);
  t.ok(user < CPU_MAX_MICROSECONDS, `${user} microseconds`);
  t.end();
});

const trees = fc
  .array(
    fc.record({ after: fc.nat(), signer: fc.nat(3), revokes: fc.option(fc.nat(3), { freq: 4 }) }),
    { minLength: 1, maxLength: 14 },
  )
  .map((schemas) =>
    schemas.map(({ after, signer, revokes }, at) =>
      chainEntry(at + 1, after % (at + 1), 900 + signer, revokes === null ? [] : [900 + revokes]),
    ),
  );

t.test('[DIR-16] the choice does not depend on the order in which chain entries arrive', (t) => {
  const orders = trees.chain((chainEntries) => {
    return fc.tuple(
      fc.constant(chainEntries),
      fc.shuffledSubarray(chainEntries, { minLength: chainEntries.length }),
    );
  });
  holdsForAll(
    t,
    fc.property(orders, ([chainEntries, other]) => tipOf(other) === tipOf(chainEntries)),
  );
  t.end();
});

t.test('every returned tip is the last chain entry of a branch', (t) => {
  holdsForAll(
    t,
    fc.property(trees, (chainEntries) => {
      const followed = new Set(chainEntries.map(({ prev }) => toHex(prev)));
      const choice = chooseBranch(ROOT, chainEntries);
      const tips = choice?.kind === 'taken' ? [choice.tip] : (choice?.tips ?? []);
      const known = new Set(chainEntries.map(({ hash }) => toHex(hash)));
      return (
        tips.length > 0 && tips.every((tip) => known.has(toHex(tip)) && !followed.has(toHex(tip)))
      );
    }),
  );
  t.end();
});

t.test('chain entries that add something have signers and revoke nobody', (t) => {
  const anna = createTestPerson();
  const pool = createTestPool(anna);
  const added = anna.deviceAdd();
  const byDevice = anna.deviceAdd({ by: anna.device });
  const opened = (envelope: Bytes) => {
    const peeked = peekUserStatement(envelope);
    if (!peeked.ok) throw new Error(peeked.detail);
    return peeked.value;
  };
  t.same(userChainEntrySigners(opened(added.envelope)), [anna.passkey.credential.id]);
  t.same(userChainEntrySigners(opened(byDevice.envelope)), [anna.device.id]);
  t.same(revokedBy(opened(added.envelope).statement), []);
  const invite = pool.invite(anna);
  pool.append(invite.envelope, anna);
  const ben = createTestPerson();
  const join = peekPoolStatement(pool.join(ben, invite));
  if (!join.ok) throw new Error(join.detail);
  t.same(poolChainEntrySigners(join.value), [ben.device.id, ben.ref[1], invite.hash]);
  t.same(revokedBy(join.value.statement), []);
  t.end();
});

t.test('chain entries that take something back name everybody whose authority they end', (t) => {
  const [anna, ben] = [createTestPerson(), createTestPerson()];
  const pool = createTestPool(anna);
  const paper = createTestKey();
  const passkeys = [anna.passkey.credential.id];
  const change = { passkeys, devices: [anna.device.id], recovery: new Uint8Array(32) };
  const byPaper = peekUserStatement(anna.change(change, paper));
  if (!byPaper.ok) throw new Error(byPaper.detail);
  t.same(userChainEntrySigners(byPaper.value), [anna.ref[1]], 'the user stands for the paper key');
  t.same(revokedBy(byPaper.value.statement), [anna.device.id, ...passkeys, anna.ref[1]]);
  const [invite, device, user] = [new Uint8Array(32), anna.device.id, ben.ref];
  const revoked = (by: MemberChange) => {
    const peeked = peekPoolStatement(pool.change(anna, by));
    if (!peeked.ok) throw new Error(peeked.detail);
    return revokedBy(peeked.value.statement);
  };
  const all = pool.ref[1];
  t.same(revoked({ kind: 'pool.end', user, logs: [] }), [user[1], all]);
  t.same(revoked({ kind: 'pool.end', user, logs: [], device }), [device, all]);
  t.same(revoked({ kind: 'pool.role', user, role: 'owner' }), []);
  t.same(revoked({ kind: 'pool.role', user, role: 'member' }), [user[1], all]);
  t.same(revoked({ kind: 'pool.withdraw', invite }), [invite]);
  const join = peekPoolStatement(pool.join(ben, pool.invite(anna)));
  if (!join.ok) throw new Error(join.detail);
  t.same(
    poolChainEntrySigners(join.value, 2).slice(3),
    [all],
    'the pool stands for all its invites',
  );
  t.end();
});
