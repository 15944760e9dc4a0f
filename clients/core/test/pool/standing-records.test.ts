import { decodeAnyRecord } from '@rockpool/protocol';
import t from 'tap';
import { standingRecords } from '../../src/pool/standing-records.ts';
import { act, restart, say, userOf } from '../../testing/conversation.ts';
import { twoInAPool } from '../../testing/index.ts';

t.test('[WEL-2] standing records show a pool, also those of an owner who has left', async (t) => {
  const { world, a, b } = await twoInAPool();
  await say(a, 'Before');
  await act(a, (it, pool) => it.renamePool(pool, 'Reef'));
  await act(a, (it, pool) => it.setRules(pool, { keptDays: 30 }));
  const id = await say(a, 'After');
  await act(a, (it, pool) => it.retract(pool, id));
  await say(b, 'Hello');
  for (const name of ['Benjamin', 'Ben']) await act(b, (it) => it.renameMe(name, 10));
  await act(a, (it, pool) => it.setRole(pool, userOf(b), 'owner'));
  await act(a, (it, pool) => it.endMembership(pool, userOf(a)));
  const link = await b.inviteFragment();
  const wires = await world.time.settled(standingRecords(b.openPool));
  const kinds = wires.flatMap(({ record, body }) => {
    const signed = decodeAnyRecord(record);
    return signed.ok && body ? [signed.value.header.kind] : [];
  });
  t.same(kinds.slice(0, 5), ['setting', 'setting', 'pool', 'profile', 'program']);
  t.notOk(kinds.includes('text'));
  for (const client of [a, b]) await client.stop();

  const place = world.device();
  const empty = place.open(link);
  await empty.succeeds(empty.rockpool.createAccount());
  t.same((await world.time.settled(empty.openPool.peers.sync.receive(wires))).refused, []);
  const c = await restart(empty, place);
  t.has(c.pool, { name: 'Reef', rules: { keptDays: 30 } });
  t.equal(c.pool.members.find(({ isMe }) => !isMe)?.name, 'Ben');
  const passedOn = await world.time.settled(standingRecords(c.openPool));
  t.same(passedOn.slice(0, 4), wires.slice(0, 4), 'loose records are passed on in the same order');
  await c.stop();
});
