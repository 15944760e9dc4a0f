import {
  type Bytes,
  type ClientFrame,
  equalRefs,
  peekPoolStatement,
  type Ref,
  toHex,
} from '@rockpool/protocol';
import {
  createTestKey,
  createTestPerson,
  createTestPool,
  type MemberChange,
  type TestPerson,
  type TestPool,
  verifyChecks,
} from '@rockpool/protocol/testing';
import fc from 'fast-check';
import t from 'tap';
import { appendChainEntry } from '../../src/commands/append-chain-entry.ts';
import type { CommandContext } from '../../src/commands/command-context.ts';
import { DirectoryView } from '../../src/commands/directory-view.ts';
import { readChain } from '../../src/commands/read-chain.ts';
import { formerPoolsOf, poolState, poolsOf, userState } from '../../src/directory/queries.ts';
import { outboxRow } from '../../src/directory/rows.ts';
import type { MemoryCluster } from './memory-cluster.ts';
import { codeOf, NOW, RestoredCluster } from './restored-cluster.ts';

type Fetch = Extract<ClientFrame, { type: 'fetch' }>;

const person = () => createTestPerson({ nowMs: NOW });
const end = ({ ref: user }: TestPerson): MemberChange => ({
  v: 2,
  kind: 'pool.end',
  user,
  logs: [],
});

/** A pool of these people in a cluster. The first is the owner. */
function clusterWithPool(...people: readonly [TestPerson, ...TestPerson[]]) {
  const cluster = new RestoredCluster();
  const [owner, ...others] = people;
  for (const each of people) cluster.loadUser(each);
  const pool = createTestPool(owner, { nowMs: NOW });
  for (const other of others) pool.admit(other, owner);
  cluster.loadPool(pool, people);
  return { cluster, pool };
}

function contextOf(cluster: MemoryCluster): CommandContext {
  const nowMs = () => cluster.timeMs;
  return {
    // The commands use only these methods of a cluster.
    cluster: cluster as unknown as CommandContext['cluster'],
    view: new DirectoryView(cluster as unknown as CommandContext['cluster'], nowMs),
    party: { rpId: 'pool.example', origins: ['https://pool.example'] },
    realm: new Uint8Array(32),
    verify: verifyChecks,
    nowMs,
    committed: () => {},
  };
}

async function submit(
  context: CommandContext,
  by: TestPerson,
  chain: 'user' | 'pool',
  ref: Ref,
  envelope: Bytes,
) {
  const result = await appendChainEntry(context, by.ref, {
    type: 'statement',
    re: 1,
    chain,
    ref,
    envelope,
  });
  return result.ok ? 'ok' : result.code;
}

const append = (cluster: MemoryCluster, pool: TestPool, envelope: Bytes, by: TestPerson) =>
  cluster.apply(pool.ref[0], {
    kind: 'appendPoolLink',
    ref: pool.ref,
    envelope,
    evidence: by.links,
  });

/** The messages in the outbox, as commands for users' shards. */
async function messagesIn(cluster: MemoryCluster) {
  const prefix = new TextEncoder().encode('o');
  const rows = await cluster.scanGroup(0, { prefix, limit: 100 });
  return rows.map(({ value }) => outboxRow.decode(value));
}

t.test('[DIR-26] below level 2, nodes refuse what released nodes would not know', async (t) => {
  const [anna, ben] = [person(), person()];
  const { cluster, pool } = clusterWithPool(anna, ben);
  cluster.clusterVersion = 1;
  const before = cluster.dump();
  const change = anna.change({ paper: createTestKey() });
  const add = { kind: 'appendUserLink', ref: anna.ref, envelope: change } as const;
  t.equal(codeOf(cluster.apply(anna.ref[0], add)), 'CHAIN_LEVEL');
  t.equal(codeOf(append(cluster, pool, pool.change(anna, end(ben)), anna)), 'CHAIN_LEVEL');
  const club = pool.invite(anna, { uses: 60 }).envelope;
  t.equal(codeOf(append(cluster, pool, club, anna)), 'CHAIN_LEVEL');
  t.same(cluster.dump(), before);
  const context = contextOf(cluster);
  t.equal(await submit(context, anna, 'user', anna.ref, change), 'CHAIN_LEVEL');
  cluster.clusterVersion = 2;
  t.equal(await submit(context, anna, 'user', anna.ref, change), 'ok');
});

t.test(
  '[DIR-26] level 4 appends version 2 of an end, and version 1 only as a lost chain entry',
  async (t) => {
    const [anna, ben] = [person(), person()];
    const early: MemberChange = { kind: 'pool.end', user: ben.ref, logs: [] };
    const codesAt = (clusterVersion: number) =>
      [early, end(ben)].map((change) => {
        const { cluster, pool } = clusterWithPool(anna, ben);
        cluster.clusterVersion = clusterVersion;
        return codeOf(append(cluster, pool, pool.change(anna, change), anna));
      });
    t.same(codesAt(1), ['CHAIN_LEVEL', 'CHAIN_LEVEL']);
    t.same(codesAt(3), ['ok', 'CHAIN_LEVEL']);
    t.same(codesAt(4), ['CHAIN_MALFORMED', 'ok']);
    const { cluster, pool } = clusterWithPool(anna, ben);
    const [seq] = pool.head;
    pool.append(pool.change(anna, early), anna);
    cluster.startGracePeriod();
    t.same(cluster.offerPoolChainEntries(pool, seq, [anna, ben]), ['ok']);
    cluster.endGracePeriod();
    t.equal(await cluster.settle(pool.ref), 'ok');
    t.equal((await poolState(cluster, pool.ref))?.members.length, 1);
  },
);

t.test(
  '[DIR-27] whoever leaves a pool has it no more in the list, until the next join',
  async (t) => {
    const [anna, ben] = [person(), person()];
    const { cluster, pool } = clusterWithPool(anna, ben);
    const ending = pool.change(anna, end(ben));
    t.equal(codeOf(append(cluster, pool, ending, anna)), 'ok');
    pool.append(ending, anna);
    const invite = pool.invite(anna);
    t.equal(codeOf(append(cluster, pool, invite.envelope, anna)), 'ok');
    pool.append(invite.envelope, anna);
    const join = pool.join(ben, invite);
    t.equal(codeOf(append(cluster, pool, join, ben)), 'ok');
    const messages = (await messagesIn(cluster)).filter(({ user }) => equalRefs(user, ben.ref));
    t.same(messages.map(({ kind, seq = 0 }) => `${kind} ${seq}`).sort(), [
      'memberJoined 0',
      'memberJoined 5',
      'memberLeft 3',
    ]);
    const orders = fc.array(fc.constantFrom(...messages), { maxLength: 6 });
    const apply = (order: readonly (typeof messages)[number][]) => {
      const copy = new RestoredCluster();
      copy.loadUser(ben);
      for (const message of order) copy.apply(ben.ref[0], message);
      return copy;
    };
    await fc.assert(
      fc.asyncProperty(orders, async (repeated) => {
        const copy = apply([...repeated, ...messages]);
        return (
          (await poolsOf(copy, ben.ref)).length === 1 &&
          (await formerPoolsOf(copy, ben.ref)).length === 0
        );
      }),
    );
    const [left] = messages.filter(({ kind }) => kind === 'memberLeft');
    const first = messages.filter(({ seq }) => seq === undefined);
    const gone = apply([...first, ...(left ? [left] : []), ...first]);
    t.same(await poolsOf(gone, ben.ref), []);
    t.same(await formerPoolsOf(gone, ben.ref), [pool.ref]);
  },
);

t.test('[DIR-28] a former member reads the chain up to the end of the membership', async (t) => {
  const [anna, ben, cem] = [person(), person(), person()];
  const { cluster, pool } = clusterWithPool(anna, ben);
  cluster.loadUser(cem);
  const ending = pool.change(anna, end(ben));
  append(cluster, pool, ending, anna);
  pool.append(ending, anna);
  for (const message of await messagesIn(cluster)) cluster.apply(message.user[0], message);
  const invite = pool.invite(anna);
  append(cluster, pool, invite.envelope, anna);
  pool.append(invite.envelope, anna);
  append(cluster, pool, pool.join(cem, invite), cem);
  const context = contextOf(cluster);
  const reader = { user: ben.ref, proved: [], pools: [] };
  const fetch = (chain: 'user' | 'pool', ref: Ref, from = 0): Fetch => {
    return { type: 'fetch', re: 1, chain, ref, from, fresh: 0 };
  };
  const page = await readChain(context, reader, fetch('pool', pool.ref));
  t.ok(page.ok);
  if (!page.ok) return;
  const last = peekPoolStatement(page.value.links.at(-1)?.envelope ?? new Uint8Array());
  t.match(last, { value: { statement: { v: 2, kind: 'pool.end' } } });
  t.match(await readChain(context, reader, fetch('user', anna.ref)), { ok: true });
  t.match(
    await readChain(context, reader, fetch('user', cem.ref)),
    { code: 'CHAIN_UNKNOWN' },
    'who came later',
  );
  const newcomer = { user: cem.ref, proved: [], pools: [pool.ref] };
  t.match(
    await readChain(context, newcomer, fetch('user', ben.ref)),
    { ok: true },
    'who wrote earlier links',
  );
});

t.test(
  '[DIR-28] who shares no pool any more gets no later chain entries of an account',
  async (t) => {
    const [anna, ben] = [person(), person()];
    const { cluster, pool } = clusterWithPool(anna, ben);
    const addDevices = () => {
      for (const each of [anna, ben]) {
        const { envelope } = each.deviceAdd({ nowMs: cluster.timeMs });
        const added = cluster.apply(each.ref[0], {
          kind: 'appendUserLink',
          ref: each.ref,
          envelope,
        });
        t.equal(codeOf(added), 'ok');
        each.append(envelope, cluster.timeMs);
      }
    };
    addDevices();
    t.equal(codeOf(append(cluster, pool, pool.change(anna, end(ben)), anna)), 'ok');
    for (const message of await messagesIn(cluster)) cluster.apply(message.user[0], message);
    const read = async (reader: TestPerson, { ref }: TestPerson, from: number) => {
      const rights = { user: reader.ref, proved: [], pools: [pool.ref] };
      const fetch = { type: 'fetch', re: 1, chain: 'user', ref, from, fresh: 0 } as const;
      const page = await readChain(contextOf(cluster), rights, fetch);
      return page.ok ? [page.value.links.length, page.value.more, page.value.head?.[0]] : page.code;
    };
    t.same(await read(anna, ben, 5), [0, false, 1], 'a device can tell what a restore has lost');
    cluster.timeMs += 2 * 3_600_000;
    addDevices();
    for (const [reader, other] of [
      [ben, anna],
      [anna, ben],
    ] as const) {
      t.same(await read(reader, other, 0), [2, false, undefined], 'all devices that could write');
      t.same(await read(reader, other, 2), [0, false, undefined]);
      t.same(await read(reader, other, 5), [0, false, undefined], 'nor the newest head');
      t.same(await read(other, other, 0), [3, false, undefined]);
    }
  },
);

t.test('[DIR-29] during the grace period a stolen device is shut out at once', async (t) => {
  const anna = person();
  const { envelope, device: phone } = anna.deviceAdd();
  anna.append(envelope);
  const paper = createTestKey();
  anna.append(anna.change({ paper }));
  const [ben, mallory] = [person(), person()];
  const { cluster, pool } = clusterWithPool(anna, ben, mallory);
  cluster.startGracePeriod();
  const context = contextOf(cluster);
  t.ok(await context.view.deviceActive(anna.ref, phone.id));
  const add = anna.deviceAdd({ nowMs: cluster.timeMs }).envelope;
  t.equal(await submit(context, anna, 'user', anna.ref, add), 'CHAIN_GRACE');
  const removal = anna.change({ devices: [phone.id] }, paper);
  t.equal(await submit(context, anna, 'user', anna.ref, removal), 'ok', 'signed by the paper key');
  t.notOk(await context.view.deviceActive(anna.ref, phone.id));
  const ending = pool.change(anna, end(mallory));
  t.equal(await submit(context, anna, 'pool', pool.ref, ending), 'ok');
  context.view.poolChanged(pool.ref);
  t.same(
    [...((await context.view.poolMembers(pool.ref)) ?? [])],
    [anna, ben].map(({ ref }) => toHex(ref[1])),
  );
  const events = cluster.events.filter(({ event }) => event === 'authorityCollected');
  t.match(events, [{ chain: 'user' }, { chain: 'pool' }]);
  cluster.endGracePeriod();
  t.equal(await cluster.settle(anna.ref), 'ok');
  t.equal(await cluster.settle(pool.ref), 'ok');
  t.equal((await userState(cluster, anna.ref))?.devices.at(-1)?.ended?.by, 'recovery');
  t.equal((await poolState(cluster, pool.ref))?.members.length, 2);
  t.ok((await messagesIn(cluster)).some(({ kind }) => kind === 'memberLeft'));
});
