// A device that was away reads what waits on the servers before it deletes by a time limit.

import t from 'tap';
import { ASLEEP_MS, busyPerson, poolOf } from '../../testing/busy-person.ts';
import { reopen, stopAll, textsOf } from '../../testing/index.ts';

const DAY_MS = 24 * 3_600_000;

/** Two people have the message "welcome" under a limit of seven days, and close their devices. */
async function limited(poolsSleep: boolean, hasBackup: boolean) {
  const { world, place, friends } = await busyPerson({ hasMailbox: true, poolsSleep });
  const [friend] = friends;
  if (friend === undefined) throw new Error('there is no friend');
  const [owner, member] = [await reopen(place), await reopen(friend.place)];
  await owner.succeeds(owner.rockpool.setBackup(friend.group, hasBackup));
  await owner.succeeds(owner.rockpool.setRules(friend.group, { keptDays: 7 }));
  await world.time.pass(ASLEEP_MS);
  await stopAll(owner, member);
  const isStored = () =>
    [...friend.place.store.rows].some(
      ([key, row]) => key.startsWith('record') && Buffer.from(row).includes('welcome'),
    );
  return { ...friend, world, ownerPlace: place, isStored };
}

for (const [where, poolsSleep, hasBackup, days] of [
  ['the mailbox of an open pool', false, false, 3],
  ['the mailbox of a sleeping pool', true, false, 3],
  ['the backup, after the mail has ended', true, true, 40],
] as const) {
  t.test(`[CON-5] a limit deletes nothing if its lifting waits in ${where}`, async (t) => {
    const { world, place, ownerPlace, group, isStored } = await limited(poolsSleep, hasBackup);
    world.time.jump(5 * DAY_MS);
    const owner = await reopen(ownerPlace);
    await owner.succeeds(owner.rockpool.setRules(group, { keptDays: 0 }));
    await world.time.pass(ASLEEP_MS);
    await owner.stop();
    world.time.jump(days * DAY_MS);
    const write = place.store.write.bind(place.store);
    let wasDeleted = false;
    place.store.write = async (...args) => {
      await write(...args);
      wasDeleted ||= !isStored();
    };
    const member = await reopen(place);
    member.rockpool.setActivePool(group);
    await world.time.pass(ASLEEP_MS);
    t.notOk(wasDeleted);
    t.ok(textsOf(poolOf(member, group)).includes('welcome'));
    await member.stop();
  });
}

for (const [state, withinMs] of [
  ['up', 1_000],
  ['silent', 60_000],
] as const) {
  t.test(`[CON-5] a mailbox that is ${state} delays expiry by under ${withinMs} ms`, async (t) => {
    const { world, place, isStored } = await limited(true, true);
    world.time.jump(8 * DAY_MS);
    world.cluster.mailbox.state = state;
    t.ok(isStored());
    const member = await reopen(place);
    await world.time.pass(withinMs);
    t.notOk(isStored());
    await member.stop();
  });
}
