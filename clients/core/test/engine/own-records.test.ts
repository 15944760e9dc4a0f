// Having written a record is no proof that a device still has it.

import t from 'tap';
import { ASLEEP_MS, awakeIds, busyPerson, poolOf } from '../../testing/busy-person.ts';
import { reopen, stopAll, textsOf } from '../../testing/index.ts';

t.test('[MESH-10] a sleeping pool gives an author back what came by another device', async (t) => {
  const { world, place, groupIds, friends } = await busyPerson({ chats: 2, hasMailbox: false });
  const [[group = ''], [first, second]] = [groupIds, friends];
  if (first === undefined || second === undefined) throw new Error('a friend is missing');
  const [author, carrier] = [await reopen(place), await reopen(first.place)];
  const absent = await reopen(second.place);
  await world.time.pass(2 * ASLEEP_MS);
  await absent.stop();
  const backup = Object.assign(place.copy(), { poolsSleep: true });
  await author.succeeds(author.rockpool.sendText(group, 'lost'));
  await world.time.pass(ASLEEP_MS);
  await author.stop();
  const reader = await reopen(second.place);
  await world.time.pass(ASLEEP_MS);
  await carrier.stop();
  const restored = await reopen(backup);
  await world.time.pass(2 * ASLEEP_MS);
  t.equal(textsOf(poolOf(restored, group)).at(-1), 'lost');
  t.same([restored, reader].flatMap(awakeIds), []);
  await stopAll(restored, reader);
});
