// When closing the page is warned of.

import { stopAll, twoInAPool } from '@rockpool/client-core/testing';
import t from 'tap';
import { hasUndeliveredMessages } from '../src/shell/conversation/only-here.ts';

t.test('only a recent message that somebody waits for is warned of', async (t) => {
  const { world, a, b } = await twoInAPool();
  const isWarned = (pool = a.pool, laterMs = 0) =>
    hasUndeliveredMessages(pool, (pool.entries.at(-1)?.timeMs ?? 0) + laterMs);
  await a.sendText('delivered');
  await world.time.pass(5_000);
  t.equal(isWarned(), false);
  await b.stop();
  await a.sendText('waits');
  await a.succeeds(a.rockpool.sendText(a.ownPool.id, 'a note'));
  t.equal(isWarned(), true);
  t.equal(isWarned(a.pool, 3_600_000), false, 'an hour later');
  t.equal(isWarned({ ...a.pool, members: a.pool.members.filter(({ isMe }) => isMe) }), false);
  t.equal(isWarned(a.ownPool), false, 'there is no other device');
  const logs = Object.keys(a.pool.delivery?.[0]?.lengths ?? {});
  const left = Object.fromEntries(logs.map((log) => [log, [[0, 99] as const]]));
  t.equal(isWarned({ ...a.pool, mailbox: { isOn: true, uploaded: left, files: {} } }), false);
  await stopAll(a);
});

t.test('a recent deletion that nobody has is warned of', async (t) => {
  const { world, a, b } = await twoInAPool();
  const { entryId = '' } = await a.succeeds(a.rockpool.sendText(a.pool.id, 'regretted'));
  await world.time.pass(3_600_000);
  await b.stop();
  await a.succeeds(a.rockpool.retract(a.pool.id, entryId));
  const nowMs = world.time.nowMs();
  t.same(
    [hasUndeliveredMessages(a.pool, nowMs), hasUndeliveredMessages(a.pool, nowMs + 3_600_000)],
    [true, false],
  );
  await stopAll(a);
});
