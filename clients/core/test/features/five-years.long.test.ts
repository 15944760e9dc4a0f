// Below cluster version 4 each device gets new keys, and two more logs, every 60 days. One club grows old here, and the tests follow each other.

import { LOG_ENDS_MAX } from '@rockpool/protocol';
import t from 'tap';
import { deviceOf } from '../../src/records/logs/device-log.ts';
import { DAY_MS } from '../../testing/apart.ts';
import type { TestClient } from '../../testing/test-client.ts';
import { Club, FIRST_TEXT, type Person } from '../../testing/years/club.ts';

/** With these, one device alone has more logs than a statement can name. */
const RENEWALS = 32;

const club = await Club.found(3);
const [founder, member, heir] = [club.person(0), club.person(1), club.person(2)];
const { time } = club.world;
club.world.cluster.accountsClusterVersion = 3;
const written = [FIRST_TEXT];
for (let round = 0; round < RENEWALS; round++) {
  time.jump(61 * DAY_MS);
  for (const device of [founder.phone, founder.computer, member.phone]) {
    const text = `text ${written.length}`;
    written.push(text);
    await club.visit(device, (it) => it.sendText(text));
  }
}
club.world.cluster.accountsClusterVersion = 4;
await club.visit(heir.phone);

const logsOf = ({ openPool }: TestClient, { userId }: Person) =>
  [...openPool.logs.logs()].filter(({ key }) => openPool.authors.userOf(deviceOf(key)) === userId);

/** What somebody sees who signs in while nobody else is online. */
function onNewPhone(person: Person) {
  return club.visit(club.newDevice(person), async (it) => {
    await time.pass(60_000);
    const { name, mailbox, backup, entries, unconfirmed } = it.pool;
    const isMarked = entries.some((entry) => 'isUnconfirmed' in entry);
    const switches = [mailbox?.isOn, backup?.isOn];
    return { texts: it.texts, name, switches, isDoubted: isMarked || unconfirmed !== undefined };
  });
}
const EVERYTHING = { texts: written, name: 'Club', switches: [true, true], isDoubted: false };

/** The number of logs that the chain alone ends elsewhere than at their last record. */
function cutByChain(client: TestClient, person: Person): number {
  const { chainEnds } = client.openPool;
  return logsOf(client, person).filter(({ key, length }) => chainEnds.endOf(key)?.count !== length)
    .length;
}

t.test('[POOL-15] a founder who leaves after five years takes nothing away', async (t) => {
  await club.visit(founder.phone, async (it) => {
    t.ok(logsOf(it, founder).length > 2 * LOG_ENDS_MAX);
    await it.succeeds(it.rockpool.setRole(club.poolId, heir.userId, 'owner'));
    await it.succeeds(it.rockpool.endMembership(club.poolId, founder.userId));
    // The page is closed at once.
    await it.stop();
  });
  t.same(await onNewPhone(member), EVERYTHING);
});

t.test('[POOL-15] the next owner who comes by names the other logs in the chain', async (t) => {
  await club.visit(heir.phone, async (it) => {
    await time.pass(10_000);
    t.same([cutByChain(it, founder), it.pool.unconfirmed], [0, undefined]);
  });
});

t.test('[POOL-15] nor does the removal of somebody after five years', async (t) => {
  await club.visit(heir.phone, async (it) => {
    t.ok(logsOf(it, member).length > LOG_ENDS_MAX);
    await it.succeeds(it.rockpool.endMembership(club.poolId, member.userId));
    await time.pass(5_000);
    t.equal(cutByChain(it, member), 0);
  });
  t.same(await onNewPhone(heir), EVERYTHING);
});
