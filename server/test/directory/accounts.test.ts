import { createTestPerson } from '@rockpool/protocol/testing';
import t from 'tap';
import { PENDING_ACCOUNT_DROP_MS } from '../../src/directory/apply-user.ts';
import { META_SLOT } from '../../src/directory/ports.ts';
import { account, accountSettings, userState } from '../../src/directory/queries.ts';
import { MemoryCluster } from './memory-cluster.ts';
import { NOW as RESTORED_MS, RestoredCluster } from './restored-cluster.ts';

const NOW = 1_800_000_000_000;
const DAY_MS = 24 * 3600 * 1000;

function clusterWithAccount() {
  const cluster = new MemoryCluster(NOW);
  const { ref: user, genesis: envelope } = createTestPerson({ nowMs: NOW });
  const admittedBy = { by: 'pool', pool: [1, new Uint8Array(32)] } as const;
  cluster.apply(user[0], { kind: 'putUserGenesis', envelope, admittedBy });
  return { cluster, user };
}

t.test('the day of the last use is written once a day', async (t) => {
  const { cluster, user } = clusterWithAccount();
  const use = { kind: 'useAccount', user } as const;
  t.match(cluster.apply(user[0], use), { ok: true });
  t.same(await account(cluster, user), { v: 1, usedDay: Math.floor(NOW / DAY_MS) });
  const before = cluster.dump();
  t.match(cluster.apply(user[0], use), { ok: true });
  t.same(cluster.dump(), before);
  cluster.timeMs += DAY_MS;
  cluster.apply(user[0], use);
  t.match(await account(cluster, user), { usedDay: Math.floor(NOW / DAY_MS) + 1 });
  cluster.timeMs += PENDING_ACCOUNT_DROP_MS;
  t.match(cluster.apply(user[0], { kind: 'dropPending', user }), { ok: true });
  t.equal(cluster.count('a'), 0, 'the row is dropped with the account');
  t.match(cluster.apply(user[0], use), { ok: false, code: 'CHAIN_UNKNOWN' });
});

t.test('a suspension keeps its time, and emits one event', async (t) => {
  const { cluster, user } = clusterWithAccount();
  const set = (suspended: 0 | 1) => {
    return cluster.apply(user[0], { kind: 'suspendAccount', user, suspended });
  };
  t.match(set(1), { ok: true });
  cluster.timeMs += 1;
  t.match(set(1), { ok: true });
  t.match(await account(cluster, user), { suspendedMs: NOW });
  t.equal(cluster.events.filter(({ event }) => event === 'accountSuspended').length, 1);
  t.match(set(0), { ok: true });
  t.same(await account(cluster, user), { v: 1 });
});

t.test('[DIR-30] below level 2 commands about accounts write nothing', async (t) => {
  const { cluster, user } = clusterWithAccount();
  cluster.clusterVersion = 1;
  const before = cluster.dump();
  const refused = { ok: false, code: 'CHAIN_LEVEL' };
  t.match(cluster.apply(user[0], { kind: 'useAccount', user }), refused);
  t.match(cluster.apply(user[0], { kind: 'suspendAccount', user, suspended: 1 }), refused);
  const settings = { kind: 'setAccountSettings', register: 'admin' } as const;
  t.match(cluster.apply(META_SLOT, settings), refused);
  t.same(cluster.dump(), before);
  cluster.clusterVersion = 2;
  t.match(cluster.apply(META_SLOT, settings), { ok: true });
  t.match(cluster.apply(META_SLOT, { kind: 'setAccountSettings', pools: 3 }), { ok: true });
  t.match(await accountSettings(cluster), { register: 'admin', devices: 32, pools: 3 });
});

t.test(
  '[DIR-30] level 3 raises the limit of pools, unless the operator has set a lower one',
  async (t) => {
    for (const [changes, after] of [
      [{ register: 'admin' }, 500],
      [{ pools: 63 }, 63],
    ] as const) {
      const cluster = new MemoryCluster(NOW);
      const set = (fields: object) =>
        cluster.apply(META_SLOT, { kind: 'setAccountSettings', ...fields });
      const limit = async () => (await accountSettings(cluster)).pools;
      cluster.clusterVersion = 2;
      t.match(set({ pools: 65 }), { code: 'CHAIN_LEVEL' });
      set(changes);
      t.equal(await limit(), Math.min(64, after));
      cluster.clusterVersion = 3;
      t.equal(await limit(), after);
      set({ devices: 5 });
      t.equal(await limit(), after);
      set({ pools: 64 });
      t.equal(await limit(), 64);
    }
  },
);

t.test(
  '[DIR-32] a deletion leaves only the chain and a mark, and no command brings more back',
  async (t) => {
    const { cluster, user } = clusterWithAccount();
    const membership = { user, pool: [1, new Uint8Array(32)], seq: 4 } as const;
    cluster.apply(user[0], { kind: 'memberJoined', ...membership });
    cluster.apply(user[0], { kind: 'useAccount', user });
    cluster.clusterVersion = 2;
    t.match(cluster.apply(user[0], { kind: 'deleteAccount', user }), { code: 'CHAIN_LEVEL' });
    t.match(cluster.apply(META_SLOT, { kind: 'setOperator', contact: 'a', notice: '' }), {
      code: 'CHAIN_LEVEL',
    });
    cluster.clusterVersion = 3;
    t.match(cluster.apply(user[0], { kind: 'deleteAccount', user }), { ok: true });
    t.same(await account(cluster, user), { v: 1, suspendedMs: NOW, deleted: 1 });
    t.same(
      [...'lLuU'].map((prefix) => cluster.count(prefix)),
      [0, 0, 1, 1],
    );
    const before = cluster.dump();
    cluster.timeMs += DAY_MS;
    cluster.apply(user[0], { kind: 'suspendAccount', user, suspended: 0 });
    for (const kind of ['useAccount', 'dropPending', 'deleteAccount'] as const)
      cluster.apply(user[0], { kind, user });
    for (const kind of ['memberJoined', 'memberLeft'] as const)
      cluster.apply(user[0], { kind, ...membership });
    t.same(cluster.dump(), before);
  },
);

t.test('[DIR-32] an account stays deleted when its lost chain entries come back', async (t) => {
  const cluster = new RestoredCluster();
  const anna = createTestPerson({ nowMs: RESTORED_MS });
  cluster.loadUser(anna);
  cluster.apply(anna.ref[0], { kind: 'deleteAccount', user: anna.ref });
  anna.append(anna.deviceAdd({ nowMs: RESTORED_MS + 60_000 }).envelope, RESTORED_MS + 60_000);
  cluster.startGracePeriod();
  t.same(cluster.offerUserChainEntries(anna, -1), ['CHAIN_CONFLICT'], 'it cannot begin anew');
  t.same(cluster.offerUserChainEntries(anna, 0), ['ok']);
  cluster.endGracePeriod();
  await cluster.settle(anna.ref);
  t.match(await userState(cluster, anna.ref), { seq: 1 });
  t.match(await account(cluster, anna.ref), { deleted: 1, suspendedMs: Number });
});
