// Which removals count, where they end logs, and whom they are passed on to. tools/mutants/ checks each condition.

import {
  type Bytes,
  type ChannelFrame,
  type LogEnd,
  type Ref,
  replayUser,
  toHex,
} from '@rockpool/protocol';
import {
  authorsAmong,
  createTestDevice,
  createTestPerson,
  createTestPool,
  replayPool,
  type TestPerson,
  type TestPool,
  verifyChecks,
} from '@rockpool/protocol/testing';
import t from 'tap';
import { RowWriter } from '../../src/base/store/row-writer.ts';
import type { Peer, PeerHandlers } from '../../src/net/mesh/peer.ts';
import { ChainEnds } from '../../src/pool/removal/chain-ends.ts';
import { RemovalExchange } from '../../src/pool/removal/removal-exchange.ts';
import { checksOf, readRemoval } from '../../src/pool/removal/signed-removal.ts';
import { Suspensions, type SuspensionsDeps } from '../../src/pool/removal/suspensions.ts';
import { MemoryStore } from '../../testing/memory-store.ts';

const idOf = ({ id }: { readonly id: Bytes }) => toHex(id);
const end = (pool: TestPool, by: TestPerson, { ref: user }: TestPerson, logs: LogEnd[] = []) =>
  pool.change(by, { kind: 'pool.end', user, logs });

/** Ada owns two pools, and Ben is a later owner of the first. Ben has a phone too. The device here has no server. */
function offlineDevice() {
  const people = [0, 1, 2, 3].map(() => createTestPerson());
  const [ada, ben, cem, stranger] = people as [TestPerson, TestPerson, TestPerson, TestPerson];
  const added = ben.deviceAdd();
  ben.append(added.envelope);
  const pools = [createTestPool(ada), createTestPool(ada)] as const;
  for (const it of pools) for (const person of [ben, cem]) it.admit(person, ada);
  const [pool, other] = pools;
  pool.append(pool.change(ada, { kind: 'pool.role', user: ben.ref, role: 'owner' }), ada);
  const chainOf = <Of extends TestPerson | TestPool>(
    all: readonly Of[],
    replay: (it: Of) => ReturnType<typeof replayUser> | ReturnType<typeof replayPool>,
  ) => {
    return (ref: Ref) => {
      const found = all.find((it) => toHex(it.ref[1]) === toHex(ref[1]));
      const replayed = found && replay(found);
      return replayed?.ok
        ? { ref, entries: found?.links, states: replayed.value.states }
        : undefined;
    };
  };
  const chains = {
    user: chainOf(people, ({ links: chainEntries }) => replayUser(chainEntries)),
    pool: chainOf(pools, ({ links: chainEntries }) =>
      replayPool(chainEntries, authorsAmong(...people)),
    ),
    verify: async (checks) => verifyChecks(checks),
  } as SuspensionsDeps['chains'];
  const store = new MemoryStore();
  const session = { online: false, nowMs: () => pool.state.timeMs };
  const deps = { platform: { store }, writer: new RowWriter(store), chains, session };
  const suspensions = new Suspensions(deps, () => {});
  const isOut = ({ ref, device }: TestPerson, where = pool) =>
    suspensions.has(where.ref, ref, idOf(device));
  return { ada, ben, cem, stranger, phone: added.device, pool, other, deps, suspensions, isOut };
}

t.test('[CLI-20] a removal suspends only whom it names, and only there', async (t) => {
  const { ada, ben, cem, phone, pool, other, suspensions, isOut } = offlineDevice();
  t.equal(await suspensions.add(end(pool, ada, cem)), true);
  t.same([isOut(cem), isOut(ben), isOut(cem, other)], [true, false, false]);
  t.equal(await suspensions.add(ben.change({ devices: [phone.id] })), true);
  t.same([suspensions.has(other.ref, ben.ref, idOf(phone)), isOut(ben)], [true, false]);
});

t.test('[CLI-20] it needs a right and a signature', async (t) => {
  const { ada, ben, cem, phone, pool, deps, suspensions } = offlineDevice();
  const unknown = createTestDevice();
  const change = { kind: 'pool.end', user: cem.ref, logs: [] } as const;
  const forged = pool.change(ada, change, { ...unknown, id: ada.device.id });
  const ofLogs = { kind: 'pool.end', user: ben.ref, device: phone.id, logs: [] } as const;
  t.equal(await suspensions.add(end(pool, cem, ben)), false, 'by a member');
  t.equal(await suspensions.add(forged), false, 'forged');
  t.equal(suspensions.add(pool.change(ben, ofLogs)), undefined, 'it only ends logs');
  // It would be checked against the key of Ben's first device.
  const signer = { ...ben.device, id: unknown.id };
  const signedOut = readRemoval(deps.chains, ben.change({ devices: [unknown.id] }, signer));
  t.equal(checksOf(deps.chains, signedOut!, deps.session.nowMs()), undefined);
  t.same(suspensions.all(), []);
});

t.test(
  '[CLI-20] a removal ends when its signer is shut out, and not when that signs out',
  async (t) => {
    const isOutAfter = async (isSignOut: boolean) => {
      const { ben, cem, pool, suspensions, isOut } = offlineDevice();
      await suspensions.add(end(pool, ben, cem));
      const ending = { devices: [ben.device.id] };
      t.equal(await suspensions.add(ben.change(ending, isSignOut ? ben.device : undefined)), true);
      suspensions.onChainChanged();
      return isOut(cem);
    };
    t.same([await isOutAfter(true), await isOutAfter(false)], [true, false]);
  },
);

t.test('[CLI-20] whoever is suspended removes nobody, but may leave', async (t) => {
  const { ada, ben, cem, pool, suspensions, isOut } = offlineDevice();
  await suspensions.add(end(pool, ben, cem));
  await suspensions.add(end(pool, ada, ben));
  suspensions.onChainChanged();
  t.same([isOut(ben), isOut(cem)], [true, false]);
  t.equal(await suspensions.add(end(pool, ben, cem)), false);
  await suspensions.add(end(pool, cem, cem));
  suspensions.onChainChanged();
  t.ok(isOut(cem));
});

t.test("[CLI-20] a node's link at its place counts instead", async (t) => {
  const { ada, cem, pool, suspensions, isOut } = offlineDevice();
  const removal = end(pool, ada, cem);
  await suspensions.add(removal);
  pool.append(pool.invite(ada).envelope, ada);
  suspensions.onChainChanged();
  t.same([isOut(cem), suspensions.add(removal)], [false, undefined]);
});

t.test('[USR-23] a removal of a device names its former keys too', async (t) => {
  const { ben, deps } = offlineDevice();
  const { envelope, device: phone } = ben.deviceAdd({ expiry: ben.state.timeMs + 86_400_000 });
  ben.append(envelope);
  const renewed = ben.deviceAdd({ by: phone });
  ben.append(renewed.envelope);
  const removal = readRemoval(deps.chains, ben.change({ devices: [renewed.device.id] }));
  t.same(removal?.devices?.toSorted(), [renewed.device, phone].map(idOf).sort());
});

/** Connects a device that has only the pool's first link. `events` has what it is sent, and what reaches the pool. */
function connect({ deps, suspensions, pool }: ReturnType<typeof offlineDevice>) {
  const events: unknown[] = [];
  const send = (frame: ChannelFrame) => events.push('envelope' in frame && frame.envelope);
  const peer = { clusterVersion: 2, send, close: () => events.push('closed') } as unknown as Peer;
  const { chains, session } = deps;
  const exchange = new RemovalExchange({ chains, suspensions, pool: pool.ref, ...session });
  const handlers = exchange.addPeer(peer, 0, () => {
    events.push('connected');
    return { onFrame: ({ type }) => void events.push(type) } as PeerHandlers;
  });
  return { events, handlers };
}

t.test("[CLI-20] a device first hears of this pool's removals, and of no others", async (t) => {
  const device = offlineDevice();
  const { ada, ben, cem, stranger, phone, pool, other, suspensions } = device;
  pool.append(end(pool, ada, ben), ada);
  pool.admit(ben, ada);
  const [ofPhone, ofCem] = [ben.change({ devices: [phone.id] }), end(pool, ada, cem)];
  ben.append(ofPhone);
  pool.append(ofCem, ada);
  const shown = end(pool, ada, ben);
  const elsewhere = [end(other, ada, cem), stranger.change({ devices: [stranger.device.id] })];
  for (const envelope of [shown, ...elsewhere]) t.equal(await suspensions.add(envelope), true);
  t.same(connect(device).events, [ofPhone, ofCem, shown, 'connected']);
});

t.test('[CLI-20] its frames wait until its removal is judged', async (t) => {
  for (const isValid of [true, false]) {
    const device = offlineDevice();
    const { ada, ben, cem, pool } = device;
    const { events, handlers } = connect(device);
    handlers.onFrame({ type: 'removal', envelope: end(pool, isValid ? ada : cem, ben) });
    handlers.onFrame({ type: 'unconfirmed', logs: [] });
    t.same(events, ['connected']);
    await new Promise(setImmediate);
    t.same(events, ['connected', isValid ? 'unconfirmed' : 'closed']);
  }
});

t.test(
  '[POOL-15] a statement about a lost device counts before one about its person',
  async (t) => {
    const { ada, ben, phone, pool } = offlineDevice();
    const [user, named] = [toHex(ben.ref[1]), new Uint8Array(16).fill(1)];
    const logs = (count: number): LogEnd[] => [[named, count, new Uint8Array(32).fill(count)]];
    ben.append(ben.change({ devices: [phone.id] }));
    pool.append(
      pool.change(ben, { kind: 'pool.end', user: ben.ref, device: phone.id, logs: logs(3) }),
      ben,
    );
    pool.append(end(pool, ada, ben, logs(5)), ada);
    const [sinceSeq] = pool.head;
    pool.append(end(pool, ada, ben, logs(6)), ada);
    const endsIf = (isMember: boolean) => {
      const deps = { userOf: () => user, isMember: () => isMember, isReplaced: () => false };
      const ends = new ChainEnds(deps, () => undefined);
      ends.read(pool.links);
      return ends;
    };
    const keys = [phone, ben.device].flatMap((it) =>
      [toHex(named), '0'.repeat(32)].map((log) => `${idOf(it)}/${log}`),
    );
    const counts = (isMember: boolean) => keys.map((key) => endsIf(isMember).endOf(key)?.count);
    t.same(counts(false), [3, 0, 6, 0]);
    t.same(counts(true), [3, 0, 6, undefined], 'after joining again');
    t.has(
      keys.map((key) => endsIf(false).subjectOf(key)),
      [{ isDevice: true }, {}, { isDevice: false, sinceSeq }, {}],
    );
  },
);
