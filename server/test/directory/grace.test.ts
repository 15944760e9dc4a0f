import {
  DEVICE_LIFE_MAX_MS,
  ENROLMENT_LIFE_MAX_MS,
  peekUserStatement,
  type StoredChainEntry,
} from '@rockpool/protocol';
import {
  createTestDevice,
  createTestPerson,
  createTestPool,
  type TestPerson,
} from '@rockpool/protocol/testing';
import t from 'tap';
import { encodeSettleChain } from '../../src/background/create-grace-keeper.ts';
import { PENDING_ACCOUNT_DROP_MS } from '../../src/directory/apply-user.ts';
import { branchesOf } from '../../src/directory/grace-queries.ts';
import {
  chainPage,
  memberEvidence,
  pendingAccount,
  poolState,
  poolsOf,
  userState,
} from '../../src/directory/queries.ts';
import {
  codeOf,
  GRACE_ID,
  GRACE_MS,
  HOUR_MS,
  NOW,
  poolHash,
  RestoredCluster,
} from './restored-cluster.ts';

const MINUTE_MS = 60_000;
const person = (): TestPerson => createTestPerson({ nowMs: NOW });
const stored = (envelope: Uint8Array, time = NOW): StoredChainEntry => ({ envelope, time });

/** Adds a device after the backup, with the passkey. */
function addedSince(anna: TestPerson, afterMs = MINUTE_MS) {
  const added = anna.deviceAdd({ nowMs: NOW + afterMs });
  anna.append(added.envelope, NOW + afterMs);
  return added.device;
}

t.test(
  '[DIR-18] chain entries are collected in the grace period and appended afterwards',
  async (t) => {
    const cluster = new RestoredCluster();
    const anna = person();
    cluster.loadUser(anna);
    const device = addedSince(anna);
    cluster.startGracePeriod();
    const fresh = anna.deviceAdd({ by: anna.device, nowMs: cluster.timeMs }).envelope;
    const refused = cluster.apply(anna.ref[0], {
      kind: 'appendUserLink',
      ref: anna.ref,
      envelope: fresh,
    });
    t.equal(codeOf(refused), 'CHAIN_GRACE');
    t.same(cluster.offerUserChainEntries(anna, 0), ['ok']);
    t.same((await userState(cluster, anna.ref))?.seq, 0, 'read as it was restored');
    t.equal(await cluster.settle(anna.ref), 'CHAIN_GRACE', 'the log decides when it is over');
    cluster.endGracePeriod();
    const late = cluster.apply(anna.ref[0], {
      kind: 'appendUserLink',
      ref: anna.ref,
      envelope: fresh,
    });
    t.equal(codeOf(late), 'CHAIN_GRACE', 'nor may anybody be faster than the choice');
    t.equal(await cluster.settle(anna.ref), 'ok');
    const state = await userState(cluster, anna.ref);
    t.same(state, anna.state);
    t.ok(state?.devices.some(({ id }) => Buffer.compare(id, device.id) === 0));
    t.same(await chainPage(cluster, 'user', anna.ref, 0), { links: anna.links, more: false });
    t.equal(await cluster.settle(anna.ref), 'nothing');
    const next = anna.deviceAdd({ by: anna.device, nowMs: cluster.timeMs }).envelope;
    const appended = cluster.apply(anna.ref[0], {
      kind: 'appendUserLink',
      ref: anna.ref,
      envelope: next,
    });
    t.equal(codeOf(appended), 'ok', 'the chain accepts links again');
    t.match(cluster.events.at(-2), { event: 'userChanged', head: anna.head });
  },
);

t.test(
  '[DIR-19] the claimed time of a lost chain entry is limited to the time that was lost',
  async (t) => {
    const cluster = new RestoredCluster();
    const anna = person();
    cluster.loadUser(anna);
    addedSince(anna, 30 * MINUTE_MS);
    cluster.startGracePeriod();
    const [, lost] = anna.links;
    t.ok(cluster.timeMs > NOW + 30 * MINUTE_MS + ENROLMENT_LIFE_MAX_MS, 'its certificate is over');
    t.equal(codeOf(cluster.offerUser(anna.ref, anna.ref[1], [lost!])), 'ok');

    const ben = createTestPerson({ nowMs: NOW - DEVICE_LIFE_MAX_MS });
    const other = new RestoredCluster();
    other.timeMs = NOW - DEVICE_LIFE_MAX_MS;
    other.loadUser(ben);
    other.timeMs = NOW;
    other.startGracePeriod();
    const backdated = ben.deviceAdd({ by: ben.device, nowMs: NOW - DEVICE_LIFE_MAX_MS + 1 });
    const offered = stored(backdated.envelope, NOW - DEVICE_LIFE_MAX_MS + 1);
    const reply = other.offerUser(ben.ref, ben.ref[1], [offered]);
    t.equal(
      codeOf(reply),
      'CHAIN_EXPIRED',
      'a device that had expired by the backup signs nothing',
    );
  },
);

t.test(
  '[DIR-20] a client that claims a later time for a chain entry cannot make others expire',
  async (t) => {
    const cluster = new RestoredCluster();
    const anna = person();
    cluster.loadUser(anna);
    addedSince(anna, MINUTE_MS);
    addedSince(anna, 2 * MINUTE_MS);
    cluster.startGracePeriod();
    const [, first, second] = anna.links;
    const { hash } = opened(first!);
    const distorted = { ...first!, time: NOW + 5 * MINUTE_MS };
    t.equal(codeOf(cluster.offerUser(anna.ref, anna.ref[1], [distorted])), 'ok');
    t.equal(codeOf(cluster.offerUser(anna.ref, anna.ref[1], [first!])), 'ok');
    t.equal(codeOf(cluster.offerUser(anna.ref, hash, [second!])), 'ok');
    cluster.endGracePeriod();
    await cluster.settle(anna.ref);
    t.same(await userState(cluster, anna.ref), anna.state);
  },
);

t.test('[DIR-16] offers in another order lead to the same chain', async (t) => {
  const anna = person();
  const long = forkOf(anna, 3);
  const short = forkOf(anna, 2);
  const dumps: unknown[] = [];
  for (const order of [
    [long, short],
    [short, long],
    [short, long, short],
  ]) {
    const cluster = new RestoredCluster();
    cluster.loadUser(anna, 1);
    cluster.startGracePeriod();
    for (const fork of order) t.same(cluster.offerUserChainEntries(fork, 0), ['ok']);
    cluster.endGracePeriod();
    t.equal(await cluster.settle(anna.ref), 'ok');
    t.same(await userState(cluster, anna.ref), long.state);
    t.equal(cluster.count('x'), 2, 'the other branch is kept as evidence');
    t.equal(cluster.count('B') + cluster.count('b') + cluster.count('c'), 0);
    dumps.push(cluster.dump());
  }
  t.same(dumps[1], dumps[0]);
  t.same(dumps[2], dumps[0]);
});

t.test('[DIR-17] a fork by a device that was removed loses against the removal', async (t) => {
  const anna = person();
  const stolen = createTestDevice();
  const added = anna.deviceAdd({ device: stolen, nowMs: NOW });
  anna.append(added.envelope, NOW);
  const removal = anna.fork();
  removal.append(removal.change({ devices: [stolen.id] }), NOW);
  const removalHash = removal.head[1];
  const attack = anna.fork();
  for (let at = 0; at < 5; at += 1)
    attack.append(attack.deviceAdd({ by: stolen, nowMs: NOW }).envelope, NOW);
  for (const first of [attack, removal]) {
    const cluster = new RestoredCluster();
    cluster.loadUser(anna);
    cluster.startGracePeriod();
    const parent = anna.head[1];
    const both = first === attack ? [attack, removal] : [removal, attack];
    for (const each of both)
      t.equal(codeOf(cluster.offerUser(anna.ref, parent, each.links.slice(2))), 'ok');
    cluster.endGracePeriod();
    t.equal(await cluster.settle(anna.ref), 'ok');
    t.same((await userState(cluster, anna.ref))?.head, removalHash);
    t.equal(cluster.count('x'), 5);
  }
});

t.test(
  '[DIR-21] if the rule cannot choose a branch, the chain waits for the operator',
  async (t) => {
    const cluster = new RestoredCluster();
    const anna = person();
    const [one, two] = [forkOf(anna, 1), forkOf(anna, 1)];
    cluster.loadUser(anna, 1);
    cluster.startGracePeriod();
    cluster.offerUserChainEntries(one, 0);
    cluster.offerUserChainEntries(two, 0);
    cluster.endGracePeriod();
    t.equal(await cluster.settle(anna.ref), 'ok');
    t.equal((await branchesOf(cluster, anna.ref))?.open?.length, 2);
    const envelope = anna.deviceAdd({ by: anna.device, nowMs: cluster.timeMs }).envelope;
    const append = { kind: 'appendUserLink', ref: anna.ref, envelope } as const;
    t.equal(codeOf(cluster.apply(anna.ref[0], append)), 'CHAIN_UNDECIDED');
    t.equal(await cluster.settle(anna.ref), 'ok', 'asking again changes nothing');
    t.equal(await cluster.settle(anna.ref, anna.head[1]), 'CHAIN_CONFLICT', 'no such branch');
    t.equal(await cluster.settle(anna.ref, two.head[1]), 'ok');
    t.same(await userState(cluster, anna.ref), two.state);
    t.equal(cluster.count('x'), 1);
  },
);

t.test(
  'chain entries that are forged, from another chain or without a known predecessor are not collected',
  async (t) => {
    const cluster = new RestoredCluster();
    const [anna, ben] = [person(), person()];
    cluster.loadUser(anna);
    cluster.startGracePeriod();
    addedSince(anna);
    const [, lost] = anna.links;
    const before = cluster.dump();
    t.equal(codeOf(cluster.offerUser(anna.ref, ben.ref[1], [lost!])), 'CHAIN_CONFLICT');
    t.equal(codeOf(cluster.offerUser(anna.ref, undefined, [lost!])), 'CHAIN_CONFLICT');
    t.equal(codeOf(cluster.offerUser(ben.ref, undefined, [lost!])), 'CHAIN_UNKNOWN');
    const foreign = ben.deviceAdd({ nowMs: NOW }).envelope;
    t.equal(codeOf(cluster.offerUser(anna.ref, anna.ref[1], [stored(foreign)])), 'CHAIN_MALFORMED');
    const unsigned = createTestPerson({ nowMs: NOW });
    const forged = unsigned.deviceAdd({ by: createTestDevice(), nowMs: NOW }).envelope;
    t.equal(
      codeOf(cluster.offerUser(unsigned.ref, undefined, [unsigned.links[0]!, stored(forged)])),
      'CHAIN_AUTHORITY',
    );
    t.same(cluster.dump(), before);
  },
);

t.test('[DIR-23] the operator ends a grace, and only the one that is meant', async (t) => {
  const cluster = new RestoredCluster();
  const anna = person();
  cluster.loadUser(anna);
  cluster.apply(0, { kind: 'openGrace', grace: GRACE_ID, lengthMs: GRACE_MS });
  cluster.timeMs += 10 * GRACE_MS;
  addedSince(anna);
  t.same(
    cluster.offerUserChainEntries(anna, 0),
    ['ok'],
    'the grace period does not pass without a leader',
  );
  const other = new Uint8Array(16).fill(6);
  t.equal(codeOf(cluster.apply(0, { kind: 'endGrace', grace: other })), 'CHAIN_LATE');
  t.equal(codeOf(cluster.apply(0, { kind: 'beginGrace', grace: other })), 'CHAIN_LATE');
  t.equal(codeOf(cluster.apply(0, { kind: 'endGrace', grace: GRACE_ID })), 'ok');
  t.equal(codeOf(cluster.offerUser(anna.ref, anna.ref[1], [anna.links[1]!])), 'CHAIN_LATE');
  t.equal(await cluster.settle(anna.ref), 'ok');
  t.same((await userState(cluster, anna.ref))?.head, anna.head[1]);
  t.match(await cluster.grace(), { begun: cluster.timeMs, until: cluster.timeMs });
  cluster.timeMs += HOUR_MS;
  cluster.apply(0, { kind: 'openGrace', grace: other, lengthMs: GRACE_MS });
  t.match(await cluster.grace(), { id: other, lostFrom: cluster.timeMs });
  cluster.timeMs += HOUR_MS;
  cluster.apply(0, { kind: 'openGrace', grace: GRACE_ID, lengthMs: GRACE_MS });
  t.match(
    await cluster.grace(),
    { id: GRACE_ID, lostFrom: cluster.timeMs - HOUR_MS },
    'a restore within a grace',
  );
});

t.test(
  '[DIR-24] a pool takes back invites and joins, and with a join an account that was lost',
  async (t) => {
    const cluster = new RestoredCluster();
    const [anna, ben, cleo] = [person(), person(), person()];
    const pool = createTestPool(anna, { nowMs: NOW });
    cluster.loadUser(anna);
    cluster.loadUser(cleo);
    cluster.loadPool(pool, [anna]);
    pool.admit(ben, anna);
    addedSince(anna);
    pool.admit(cleo, anna);
    cluster.startGracePeriod();
    const people = [anna, ben, cleo];
    t.same(cluster.offerPoolChainEntries(pool, 0, people), ['ok']);
    t.same((await poolState(cluster, pool.ref))?.members.length, 1);
    t.same(
      cluster.offerUserChainEntries(ben, -1),
      ['AUTH_ADMISSION'],
      'a lost account needs a pool that vouches',
    );
    t.same(cluster.offerUserChainEntries(ben, -1, pool.ref), ['ok']);
    t.same(await userState(cluster, ben.ref), ben.state, 'the genesis is applied at once');
    cluster.endGracePeriod();
    const dropped = cluster.apply(ben.ref[0], { kind: 'dropPending', user: ben.ref });
    t.equal(codeOf(dropped), 'CHAIN_CONFLICT', 'it may still join');
    t.equal(await cluster.settle(pool.ref), 'ok');
    t.same((await poolState(cluster, pool.ref))?.head, pool.head[1]);
    t.same(
      await memberEvidence(cluster, pool.ref, anna.ref),
      anna.state,
      'with the device of a lost link',
    );
    t.equal(cluster.count('o'), 3, 'the founder, and the two who joined, are told');
    for (const user of [ben.ref, cleo.ref]) {
      t.equal(codeOf(cluster.apply(user[0], { kind: 'memberJoined', user, pool: pool.ref })), 'ok');
      t.same(await poolsOf(cluster, user), [pool.ref]);
    }
    t.equal(await pendingAccount(cluster, ben.ref), undefined);
    const invite = pool.invite(anna);
    const append = {
      kind: 'appendPoolLink',
      ref: pool.ref,
      envelope: invite.envelope,
      evidence: [],
    } as const;
    t.equal(codeOf(cluster.apply(pool.ref[0], append)), 'ok', 'the chain accepts links again');
  },
);

t.test(
  'a lost account is dropped if the branch with its join is not chosen; a lost pool is created at once',
  async (t) => {
    const cluster = new RestoredCluster();
    const [anna, ben] = [person(), person()];
    const pool = createTestPool(anna, { nowMs: NOW });
    cluster.loadUser(anna);
    pool.admit(ben, anna);
    cluster.startGracePeriod();
    t.same(cluster.offerPoolChainEntries(pool, -1, [anna, ben]), ['ok']);
    t.equal((await poolState(cluster, pool.ref))?.seq, 0);
    t.match(cluster.events.slice(-3), [
      { event: 'poolChanged' },
      { event: 'outboxAdded' },
      { event: 'authorityCollected' },
    ]);
    t.same(cluster.offerUserChainEntries(ben, -1, pool.ref), ['ok']);
    t.same(cluster.offerUserChainEntries(ben, -1, pool.ref), ['CHAIN_CONFLICT'], 'it has begun');
    const register = {
      kind: 'putUserGenesis',
      envelope: person().genesis,
      admittedBy: { by: 'pool', pool: pool.ref },
    } as const;
    const slot = opened({ envelope: register.envelope, time: 0 }).user[0];
    t.equal(
      codeOf(cluster.apply(slot, register)),
      'CHAIN_GRACE',
      'an account that cannot join a pool is not admitted',
    );
    cluster.endGracePeriod();
    const drop = { kind: 'dropPending', user: ben.ref } as const;
    cluster.timeMs += PENDING_ACCOUNT_DROP_MS - HOUR_MS;
    t.equal(codeOf(cluster.apply(ben.ref[0], drop)), 'CHAIN_CONFLICT');
    cluster.timeMs += HOUR_MS;
    t.equal(codeOf(cluster.apply(ben.ref[0], drop)), 'ok');
    t.equal(await userState(cluster, ben.ref), undefined);
    t.equal(await cluster.settle(pool.ref), 'ok');
    t.same((await poolState(cluster, pool.ref))?.head, poolHash(pool.links.at(-1)!.envelope));
  },
);

t.test('dropping an account also deletes its collected chain entries', async (t) => {
  const cluster = new RestoredCluster();
  const [anna, ben] = [person(), person()];
  const pool = createTestPool(anna, { nowMs: NOW });
  const admittedBy = { by: 'pool', pool: pool.ref } as const;
  cluster.apply(ben.ref[0], { kind: 'putUserGenesis', envelope: ben.genesis, admittedBy });
  const first = ben.deviceAdd({ by: ben.device, nowMs: NOW });
  cluster.apply(ben.ref[0], { kind: 'appendUserLink', ref: ben.ref, envelope: first.envelope });
  ben.append(first.envelope, NOW);
  const [one, two] = [forkOf(ben, 1), forkOf(ben, 1)];
  cluster.startGracePeriod();
  for (const fork of [one, two]) t.same(cluster.offerUserChainEntries(fork, 1), ['ok']);
  cluster.endGracePeriod();
  t.equal(await cluster.settle(ben.ref), 'ok');
  const branches = await branchesOf(cluster, ben.ref);
  t.equal(branches?.open?.length, 2, 'the operator has to choose');
  cluster.timeMs += PENDING_ACCOUNT_DROP_MS;
  t.equal(codeOf(cluster.apply(ben.ref[0], { kind: 'dropPending', user: ben.ref })), 'ok');
  t.equal(cluster.count('B') + cluster.count('b') + cluster.count('c'), 0);
  const late = encodeSettleChain({ ref: ben.ref, branches: branches! }, two.head[1]);
  t.equal(
    codeOf(cluster.apply(ben.ref[0], late)),
    'ok',
    'a choice that comes later changes nothing',
  );
  t.equal(await userState(cluster, ben.ref), undefined);
});

t.test('a settlement that does not name the newest chain entries is refused', async (t) => {
  const cluster = new RestoredCluster();
  const anna = person();
  cluster.loadUser(anna);
  addedSince(anna);
  addedSince(anna, 2 * MINUTE_MS);
  cluster.startGracePeriod();
  t.same(cluster.offerUserChainEntries(anna, 0), ['ok']);
  cluster.endGracePeriod();
  const { links: chainEntries = [], chain = 'user' } = (await branchesOf(cluster, anna.ref)) ?? {};
  const [first] = chainEntries.map(({ hash }) => hash);
  const named = {
    kind: 'settleChain',
    chain,
    ref: anna.ref,
    links: chainEntries.map(({ hash }) => hash),
  } as const;
  t.equal(codeOf(cluster.apply(anna.ref[0], { ...named, tips: [first!] })), 'CHAIN_CONFLICT');
  t.equal(await cluster.settle(anna.ref), 'ok');
});

function opened(chainEntry: StoredChainEntry) {
  const peeked = peekUserStatement(chainEntry.envelope);
  if (!peeked.ok) throw new Error(peeked.detail);
  return peeked.value;
}

/** A copy of the chain from its current state, with `length` more devices. */
function forkOf(anna: TestPerson, length: number): TestPerson {
  const fork = anna.fork();
  for (let at = 1; at <= length; at += 1) addedSince(fork, at * MINUTE_MS);
  return fork;
}
