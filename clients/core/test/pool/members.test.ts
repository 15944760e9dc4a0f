import { type DeviceEntry, fromHex, type PoolState, type Ref, toHex } from '@rockpool/protocol';
import { createTestDevice } from '@rockpool/protocol/testing';
import fc from 'fast-check';
import t from 'tap';
import type { Chains } from '../../src/identity/chains/chains.ts';
import type { UserChain } from '../../src/identity/chains/stored-chain.ts';
import { DIRECT_NEIGHBOURS_MIN, UNWANTED_CONNECTION_MS } from '../../src/net/limits.ts';
import { Ring } from '../../src/net/mesh/neighbours.ts';
import { OnlineDevices } from '../../src/net/mesh/online-devices.ts';
import { MemberViews } from '../../src/pool/members/member-views.ts';
import { Members } from '../../src/pool/members/members.ts';
import { People } from '../../src/pool/members/people.ts';
import { type TestClient, TestWorld } from '../../testing/index.ts';
import { deviceOf } from '../../testing/relayed-pair.ts';

const DAY_MS = 24 * 3_600_000;
const idOf = (n: number) => toHex(new Uint8Array(32).fill(n));
const bytesOf = (id: string) => fromHex(id) ?? new Uint8Array(0);
const userOf = (n: number): Ref => [0, bytesOf(idOf(n))];

t.test('online devices arrive in pages and changes, and form one ring', (t) => {
  const device = fc.integer({ min: 1, max: 40 });
  const change = fc.record({
    kind: fc.constantFrom('list', 'change', 'forget'),
    up: fc.uniqueArray(device),
    down: fc.uniqueArray(device),
  });
  fc.assert(
    fc.property(fc.array(change), (changes) => {
      const self = idOf(20);
      const online = new OnlineDevices(self);
      let expected = new Set<string>();
      const present = (n: number) => ({ user: userOf(n), device: bytesOf(idOf(n)) });
      for (const { kind, up, down } of changes) {
        if (kind === 'forget') {
          const forgotten = new Set(down.map(idOf));
          const found = online.neighbours((id) => !forgotten.has(id));
          if (found.some((id) => forgotten.has(id))) return false;
        } else if (kind === 'list') {
          const half = up.length >> 1;
          if (online.addPage(up.slice(0, half).map(present), true) !== undefined) return false;
          const told = online.addPage(up.slice(half).map(present), false);
          online.apply(told?.up ?? [], told?.down ?? []);
          expected = new Set(up.map(idOf));
        } else {
          const gone = down.map((n) => bytesOf(idOf(n)));
          online.apply(up.map(present), gone);
          for (const n of down) expected.delete(idOf(n));
          for (const n of up) expected.add(idOf(n));
        }
        for (const id of expected) online.markIdentified(id);
        const ring = new Ring();
        for (const id of [...expected, self]) ring.add(id);
        const wanted = ring.neighbours(self);
        const found = online.neighbours(() => true);
        if ([...found].sort().join() !== [...wanted].sort().join()) return false;
      }
      return true;
    }),
  );
  t.end();
});

/** A pool with this many members, each with one device. */
function poolOf(count: number) {
  const devices = new Map<string, DeviceEntry[]>();
  const forked = new Set<string>();
  const memberOf = (n: number) => {
    const { id, keys } = createTestDevice();
    devices.set(idOf(n), [{ id, keys, capability: 'full', expiry: DAY_MS, addedSeq: 0 }]);
    return { user: userOf(n), role: 'member', joinedSeq: n, userHead: [0, bytesOf(idOf(n))] };
  };
  const members = Array.from({ length: count }, (_, i) => memberOf(i + 1));
  const state = { members } as unknown as PoolState;
  const chains = {
    user: ([, id]: Ref) => {
      const held = devices.get(toHex(id));
      return held && ({ entries: [], states: [{ devices: held }] } as unknown as UserChain);
    },
    isForked: (_: string, [, id]: Ref) => forked.has(toHex(id)),
    isNewer: () => false,
  } as Pick<Chains, 'user' | 'isForked' | 'isNewer'>;
  return { state, chains, devices, forked, memberOf };
}

t.test('a view rebuilds only the changed member', (t) => {
  const pool = poolOf(50);
  const members = new Members(pool.chains, pool.state);
  let asked = 0;
  let nowMs = 0;
  const people = new People(() => true);
  const online = new Set<string>();
  const path = (_: string, id: string) => {
    asked += 1;
    return { path: online.has(id) ? ('connecting' as const) : ('offline' as const) };
  };
  const views = new MemberViews({
    pool: userOf(99),
    members,
    people,
    deviceNames: { of: () => undefined },
    programs: { view: () => ({}) },
    additions: () => ({}),
    mesh: { path },
    selfUser: idOf(1),
    selfDevice: '',
    nowMs: () => nowMs,
    inviteAt: () => undefined,
    selfOnline: () => true,
    isDeleted: () => false,
  });
  const first = views.list();
  t.equal(first.length, 50);
  t.equal(views.list(), first, 'nothing is new');
  const device = toHex(pool.devices.get(idOf(7))![0]!.id);
  online.add(device);
  asked = 0;
  views.deviceChanged(device);
  const second = views.list();
  t.equal(asked, 1);
  t.same(
    second.flatMap((view, i) => (view === first[i] ? [] : [view.userId])),
    [idOf(7)],
  );
  t.ok(second[6]?.online);

  const joined = pool.memberOf(51);
  const grown = { members: [...pool.state.members, joined] } as unknown as PoolState;
  t.same(members.poolChanged(grown), [idOf(51)]);
  views.memberChanged(idOf(51));
  t.equal(views.list().length, 51);
  const fewer = { members: grown.members.filter((_, i) => i !== 2) } as unknown as PoolState;
  for (const id of members.poolChanged(fewer)) views.memberChanged(id);
  t.same(
    views.list().map(({ userId }) => userId),
    fewer.members.map(({ user }) => toHex(user[1])),
  );
  t.equal(members.has(userOf(3)), false);

  nowMs = DAY_MS;
  t.same(views.list()[0]?.devices, [], 'an expired device goes without being told');
  t.end();
});

t.test("a changed chain brings and takes its own user's devices", (t) => {
  const pool = poolOf(3);
  const members = new Members(pool.chains, pool.state);
  const before = toHex(pool.devices.get(idOf(2))![0]!.id);
  t.ok(members.device(before));
  pool.memberOf(2);
  pool.forked.add(idOf(2));
  t.equal(members.userChanged(userOf(2)), true);
  t.equal(members.device(before), undefined);
  t.ok(members.device(toHex(pool.devices.get(idOf(2))![0]!.id)));
  t.equal(members.hasFork, true);
  t.equal(members.hasUnreadChain, false);
  pool.devices.delete(idOf(3));
  members.userChanged(userOf(3));
  t.equal(members.hasUnreadChain, true);
  t.equal(members.userChanged(userOf(9)), false, 'no member');
  t.end();
});

t.test('[MESH-3] [MESH-6] in a large pool only neighbours stay connected', async (t) => {
  const world = new TestWorld();
  const place = world.device();
  const devices = [place.open(world.adminFragment)];
  const [first] = devices;
  await first!.succeeds(first!.rockpool.createAccount());
  await first!.succeeds(first!.rockpool.createPool('Harbour'));
  for (let i = 0; i < 11; i++) {
    const next = world.device(place.authenticator).open();
    await next.succeeds(next.rockpool.signIn());
    devices.push(next);
  }
  const paths = ({ view }: TestClient) =>
    (view.pools[0]?.members[0]?.devices ?? [])
      .filter(({ isThis }) => !isThis)
      .map(({ path }) => path);
  await world.time.until('all are settled', () =>
    devices.every((device) => {
      const seen = paths(device);
      return seen.length === 11 && seen.every((path) => path === 'direct' || path === 'indirect');
    }),
  );
  t.ok(devices.some((device) => paths(device).includes('indirect')));
  const { peers } = await first!.succeeds(first!.rockpool.checkConnection());
  t.notOk(
    peers.some(({ tone }) => tone !== 'good'),
    'and the connection check finds nothing wrong',
  );
  await world.time.pass(2 * UNWANTED_CONNECTION_MS);
  const ring = new Ring();
  for (const device of devices) ring.add(deviceOf(device));
  const hasSpare = (id: string) => ring.neighbours(id).length < DIRECT_NEIGHBOURS_MIN;
  for (const device of devices) {
    const own = deviceOf(device);
    const connected = device.engine.mesh
      .connections()
      .filter(({ pool }) => pool === device.pool.id);
    const neighbours = ring.neighbours(own);
    const isSpare = (id: string) => !neighbours.includes(id) && (hasSpare(own) || hasSpare(id));
    const ids = connected.map((it) => it.device).filter((id) => !isSpare(id));
    t.same(ids.toSorted(), neighbours.toSorted());
    t.ok(connected.length >= DIRECT_NEIGHBOURS_MIN);
  }
  for (const device of devices) await device.stop();
});
