import fc from 'fast-check';
import t from 'tap';
import {
  type Bytes,
  decodePoolState,
  encodePoolState,
  findMember,
  LOG_ENDS_MAX,
  type LogEnd,
  type PoolState,
  toHex,
  type UserState,
  validatePoolChainEntry,
} from '../src/index.ts';
import {
  createTestPerson,
  createTestPool,
  type MemberChange,
  type TestPerson,
  type TestPool,
  verifyChecks,
} from '../testing/index.ts';
import { withStatement } from './forge.ts';
import { holdsForAll } from './holds-for-all.ts';

const NOW = 1_800_000_000_000;

const validate = (state: PoolState, envelope: Bytes, author: UserState): string => {
  const checked = validatePoolChainEntry(state, envelope, NOW, author);
  if (!checked.ok) return checked.code;
  return verifyChecks(checked.value.checks) ? 'accepted' : 'invalid signature';
};
const person = () => createTestPerson({ nowMs: NOW });
const end = ({ ref: user }: TestPerson, logs: readonly LogEnd[] = []) => {
  return { kind: 'pool.end', user, logs } as const;
};
const role = ({ ref: user }: TestPerson, to: 'owner' | 'member') => {
  return { kind: 'pool.role', user, role: to } as const;
};

/** A pool of the founder and these people, who joined as members in this order. */
function poolOf(founder: TestPerson, ...others: readonly TestPerson[]): TestPool {
  const pool = createTestPool(founder, { nowMs: NOW });
  for (const other of others) pool.admit(other, founder);
  return pool;
}

const trying = (pool: TestPool) => (by: TestPerson, change: MemberChange) =>
  validate(pool.state, pool.change(by, change), by.state);

t.test('[POOL-9] members leave, and owners end memberships', async (t) => {
  const [olga, mara, ben] = [person(), person(), person()];
  const pool = poolOf(olga, mara, ben);
  const attempt = trying(pool);
  t.equal(attempt(mara, end(ben)), 'CHAIN_AUTHORITY', 'a member ends nobody else');
  t.equal(attempt(olga, end(person())), 'CHAIN_UNKNOWN');
  t.equal(attempt(person(), end(ben)), 'CHAIN_AUTHORITY', 'nor does a stranger');
  pool.append(pool.change(mara, end(mara)), mara);
  const logs: readonly LogEnd[] = [[new Uint8Array(16).fill(7), 3, new Uint8Array(32).fill(8)]];
  pool.append(pool.change(olga, end(ben, logs)), olga);
  t.strictSame(
    pool.state.members.map(({ user }) => user),
    [olga.ref],
  );
  t.match(pool.state.former, [
    { user: mara.ref, joinedSeq: 2, endedSeq: 5 },
    { user: ben.ref, joinedSeq: 4, endedSeq: 6 },
  ]);
  t.strictSame(decodePoolState(encodePoolState(pool.state)), { ok: true, value: pool.state });
  t.equal(trying(pool)(mara, end(olga)), 'CHAIN_AUTHORITY', 'a former member signs nothing');
  t.equal(trying(pool)(olga, end(ben)), 'accepted', 'an owner corrects where logs end');
});

t.test('[POOL-15] a statement has space for its logs, however long they are', async (t) => {
  const [olga, ben] = [person(), person()];
  const attempt = trying(poolOf(olga, ben));
  const { id: device } = ben.device;
  const entry = [device, new Uint8Array(16), Number.MAX_SAFE_INTEGER, new Uint8Array(32)] as const;
  const change = {
    v: 2,
    kind: 'pool.end',
    user: ben.ref,
    logs: Array(LOG_ENDS_MAX).fill(entry),
  } as const;
  t.equal(attempt(olga, change), 'accepted');
  t.equal(attempt(olga, { ...change, device }), 'CHAIN_AUTHORITY', 'with a device, it is read too');
  const mixed = (v: number, logs: unknown) => attempt(olga, { ...change, v, logs } as MemberChange);
  t.equal(mixed(1, [entry]), 'CHAIN_UNKNOWN_KIND', 'version 1 names no device');
  t.equal(mixed(2, [entry.slice(1)]), 'CHAIN_MALFORMED', 'version 2 names one');
});

t.test('[POOL-9] the last owner leaves only an empty pool', async (t) => {
  const [olga, mara] = [person(), person()];
  const pool = poolOf(olga, mara);
  t.equal(trying(pool)(olga, end(olga)), 'CHAIN_AUTHORITY');
  t.equal(trying(pool)(olga, role(olga, 'member')), 'CHAIN_AUTHORITY');
  pool.append(pool.change(mara, end(mara)), mara);
  t.equal(trying(pool)(olga, role(olga, 'member')), 'CHAIN_AUTHORITY');
  pool.append(pool.change(olga, end(olga)), olga);
  t.strictSame(pool.state.members, []);
  t.strictSame(decodePoolState(encodePoolState(pool.state)), { ok: true, value: pool.state });
});

t.test('[POOL-10] owners are lowered and removed only by owners of longer standing', async (t) => {
  const [olga, mara, ben] = [person(), person(), person()];
  const pool = poolOf(olga, mara, ben);
  t.equal(trying(pool)(mara, role(mara, 'owner')), 'CHAIN_AUTHORITY');
  t.equal(trying(pool)(olga, role(mara, 'member')), 'CHAIN_USED');
  pool.append(pool.change(olga, role(ben, 'owner')), olga);
  pool.append(pool.change(olga, role(mara, 'owner')), olga);
  const attempt = trying(pool);
  t.equal(attempt(mara, end(ben)), 'CHAIN_AUTHORITY', 'mara became an owner after ben');
  t.equal(attempt(mara, role(ben, 'member')), 'CHAIN_AUTHORITY');
  t.equal(attempt(mara, end(olga)), 'CHAIN_AUTHORITY', 'a new owner cannot throw the founder out');
  t.equal(attempt(ben, end(mara)), 'accepted');
  t.equal(attempt(ben, role(mara, 'member')), 'accepted');
  t.equal(attempt(mara, role(mara, 'member')), 'accepted', 'everybody may step down');
  pool.append(pool.change(olga, role(ben, 'member')), olga);
  pool.append(pool.change(mara, role(ben, 'owner')), mara);
  t.equal(trying(pool)(mara, end(ben)), 'accepted', 'the link that last made ben an owner counts');
  t.equal(trying(pool)(ben, end(mara)), 'CHAIN_AUTHORITY');
});

t.test(
  '[POOL-11] an owner who ends, is lowered or shuts out a device ends all invites',
  async (t) => {
    const endings: ((pool: TestPool, mara: TestPerson, olga: TestPerson) => void)[] = [
      (pool, mara, olga) => pool.append(pool.change(olga, end(mara)), olga),
      (pool, mara) => pool.append(pool.change(mara, end(mara)), mara),
      (pool, mara, olga) => pool.append(pool.change(olga, role(mara, 'member')), olga),
      (pool, mara) => {
        const { envelope, device } = mara.deviceAdd();
        mara.append(envelope);
        mara.append(mara.change({ devices: [device.id] }));
        pool.append(pool.change(mara, { ...end(mara), device: device.id }), mara);
      },
    ];
    for (const ending of endings) {
      const [olga, mara, joiner] = [person(), person(), person()];
      const pool = poolOf(olga, mara);
      pool.append(pool.change(olga, role(mara, 'owner')), olga);
      const invite = pool.invite(mara);
      pool.append(invite.envelope, mara);
      ending(pool, mara, olga);
      t.equal(validate(pool.state, pool.join(joiner, invite), joiner.state), 'CHAIN_EXPIRED');
    }
  },
);

t.test('[POOL-12] only a device that its user has shut out is ended by itself', async (t) => {
  const [olga, mara] = [person(), person()];
  const pool = poolOf(olga, mara);
  const { envelope, device: phone } = mara.deviceAdd();
  mara.append(envelope);
  const ofPhone = { ...end(mara), device: phone.id };
  t.equal(trying(pool)(mara, ofPhone), 'CHAIN_AUTHORITY', 'a thief cannot end the other devices');
  mara.append(mara.change({ devices: [phone.id] }));
  t.equal(trying(pool)(olga, ofPhone), 'CHAIN_AUTHORITY', 'another person cannot either');
  pool.append(pool.change(mara, ofPhone), mara);
  t.ok(findMember(pool.state, mara.ref), 'the user stays a member');
});

t.test('[POOL-13] an owner withdraws an open invite', async (t) => {
  const [olga, mara, joiner] = [person(), person(), person()];
  const pool = poolOf(olga, mara);
  const [used] = pool.state.invites;
  const invite = pool.invite(olga);
  pool.append(invite.envelope, olga);
  const withdraw = (hash: Bytes) => ({ kind: 'pool.withdraw', invite: hash }) as const;
  t.equal(trying(pool)(mara, withdraw(invite.hash)), 'CHAIN_AUTHORITY');
  t.equal(trying(pool)(olga, withdraw(used?.hash ?? invite.hash)), 'CHAIN_USED');
  t.equal(trying(pool)(olga, withdraw(new Uint8Array(32))), 'CHAIN_EXPIRED');
  pool.append(pool.change(olga, withdraw(invite.hash)), olga);
  t.equal(validate(pool.state, pool.join(joiner, invite), joiner.state), 'CHAIN_EXPIRED');
});

t.test('[POOL-14] who joins again cannot cite a chain from before the end', async (t) => {
  const [olga, mara] = [person(), person()];
  const pool = poolOf(olga, mara);
  const { envelope, device: phone } = mara.deviceAdd();
  mara.append(envelope);
  const before = mara.fork();
  mara.append(mara.change({ devices: [phone.id] }));
  pool.append(pool.change(mara, end(mara)), mara);
  const invite = pool.invite(olga);
  pool.append(invite.envelope, olga);
  const byThief = pool.join(before, invite, phone);
  t.equal(validate(pool.state, byThief, before.state), 'CHAIN_STALE');
  pool.append(pool.join(mara, invite), mara);
  t.match(findMember(pool.state, mara.ref), { role: 'member', joinedSeq: pool.state.seq });
  t.equal(pool.state.former?.length, 1, 'the earlier membership stays known');
});

t.test('[POOL-4] an invite for a club admits as many members as it says', async (t) => {
  const olga = person();
  const pool = poolOf(olga);
  const invite = pool.invite(olga, { uses: 2 });
  const checked = validatePoolChainEntry(pool.state, invite.envelope, NOW, olga.state);
  t.match(checked, { value: { clusterVersion: 2 } });
  pool.append(invite.envelope, olga);
  for (const joiner of [person(), person()]) pool.append(pool.join(joiner, invite), joiner);
  const late = person();
  t.equal(validate(pool.state, pool.join(late, invite), late.state), 'CHAIN_USED');
});

t.test('[POOL-9] the statements have exactly their fields', async (t) => {
  const [olga, mara] = [person(), person()];
  const pool = poolOf(olga, mara);
  const change = pool.change(olga, end(mara));
  const changed = (fields: Record<string, unknown>) =>
    validate(pool.state, withStatement(change, fields), olga.state);
  const log = [new Uint8Array(16), 1, new Uint8Array(32)];
  t.equal(changed({ logs: Array(65).fill(log) }), 'CHAIN_MALFORMED');
  t.equal(changed({ logs: [[new Uint8Array(16), 1]] }), 'CHAIN_MALFORMED');
  t.equal(changed({ reason: 'none' }), 'CHAIN_UNKNOWN_KIND');
  t.equal(changed({ kind: 'pool.close' }), 'CHAIN_UNKNOWN_KIND');
  const full = pool.change(olga, end(mara, Array(64).fill(log)));
  t.equal(validate(pool.state, full, olga.state), 'accepted', '64 logs fit into a statement');
});

t.test('whatever people do, a pool with members has an owner, and its row can be read', (t) => {
  const people = Array.from({ length: 4 }, person);
  const who = fc.integer({ min: 0, max: people.length - 1 });
  const step = fc.record({
    by: who,
    of: who,
    what: fc.constantFrom('admit', 'end', 'owner', 'member'),
  });
  holdsForAll(
    t,
    fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
      const [founder = person()] = people;
      const pool = createTestPool(founder, { nowMs: NOW });
      for (const { by, of, what } of steps) {
        const [author, other] = [people[by] ?? founder, people[of] ?? founder];
        if (what === 'admit') {
          const invite = pool.invite(author);
          if (validate(pool.state, invite.envelope, author.state) !== 'accepted') continue;
          pool.append(invite.envelope, author);
          const join = pool.join(other, invite);
          if (validate(pool.state, join, other.state) === 'accepted') pool.append(join, other);
        } else {
          const change = pool.change(author, what === 'end' ? end(other) : role(other, what));
          if (validate(pool.state, change, author.state) === 'accepted')
            pool.append(change, author);
        }
        const { members } = pool.state;
        const isOwned = members.length === 0 || members.some((member) => member.role === 'owner');
        const ids = new Set(members.map(({ user }) => toHex(user[1])));
        if (!isOwned || ids.size !== members.length) return false;
      }
      const read = decodePoolState(encodePoolState(pool.state));
      return read.ok && toHex(encodePoolState(read.value)) === toHex(encodePoolState(pool.state));
    }),
    { numRuns: 40 },
  );
  t.end();
});
