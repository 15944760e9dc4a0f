import { CHAIN_PAGE_ENTRIES_MAX, decodeClientFrame } from '@rockpool/protocol';
import { createTestPerson } from '@rockpool/protocol/testing';
import t from 'tap';
import { TestWorld } from '../../testing/index.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';
import { signInAs } from '../../testing/written-members.ts';
import { writtenPool } from '../../testing/written-pool.ts';

useRealCryptography(t);

/** The types of the requests that nodes have got since the last call. */
function requestsTo({ cluster }: TestWorld): readonly string[] {
  return cluster.seen
    .splice(0)
    .map(decodeClientFrame)
    .map((frame) => (frame.ok ? frame.value.type : frame.code));
}

/** A new device of a person who shares a pool with each of `count` friends. */
async function withFriends(count: number) {
  const world = new TestWorld();
  world.cluster.chainEntriesPerPage = CHAIN_PAGE_ENTRIES_MAX;
  const person = () => createTestPerson({ nowMs: world.time.nowMs() });
  const [me, friends] = [person(), Array.from({ length: count }, person)];
  for (const friend of friends) writtenPool(world, [friend, me]);
  const place = world.device();
  await signInAs(place, world.cluster.realm, me);
  const visit = async () => {
    const client = place.open();
    await world.time.pass(5_000);
    await client.stop();
    return { chains: client.engine.chains, requests: requestsTo(world) };
  };
  return { world, friends, visit };
}

t.test(
  '[CMD-10] one request tells which chains have changed, and brings their links',
  async (t) => {
    const { world, friends, visit } = await withFriends(40);
    const first = await visit();
    t.equal(first.chains.poolRefs().length, 40);
    t.notOk(first.requests.includes('fetch'), 'a new device fetches no chain by itself');
    const opening = ['auth', 'relays', 'pools', 'tickets', 'watch', 'chains'];
    t.same((await visit()).requests, opening);

    const friend = friends[30]!;
    world.cluster.appendUser(friend.deviceAdd({ nowMs: world.time.nowMs() }).envelope);
    const { chains, requests } = await visit();
    t.equal(chains.user(friend.ref)?.entries.length, 2);
    t.same(requests, opening);
  },
);

t.test('signing up and joining 200 members takes at most 14 round trips', async (t) => {
  const world = new TestWorld();
  const { cluster, time } = world;
  const people = Array.from({ length: 200 }, () => createTestPerson({ nowMs: time.nowMs() }));
  const { invites } = writtenPool(world, people);
  Object.assign(cluster, { roundTripMs: 100, chainEntriesPerPage: 200, claimed: true });
  const startMs = time.nowMs();
  const client = world.device().open(invites[0]);
  await client.succeeds(client.rockpool.createAccount());
  t.equal(client.pool.members.length, 201);
  const roundTrips = Math.floor((time.nowMs() - startMs) / cluster.roundTripMs);
  t.ok(roundTrips <= 14, `${roundTrips}: ${requestsTo(world)}`);
  await client.stop();
});
