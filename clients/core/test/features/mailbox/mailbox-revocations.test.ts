// Items that end or are deleted on purpose take no other message along, and are not called lost.

import t from 'tap';
import { DAY_MS, isUploaded, textsAt, threeApart, visit } from '../../../testing/apart.ts';
import { act, say } from '../../../testing/conversation.ts';
import { withoutDefaults } from '../../../testing/defaults.ts';
import type { TestClient } from '../../../testing/test-client.ts';

// A backup would deliver what the mailbox fails to, and so hide its faults.
withoutDefaults(t);

const errorOf = ({ pool }: TestClient) => pool.mailbox?.error;

t.test('[BOX-11] a new message does not end with an old one that was left with it', async (t) => {
  const { world, mailbox, a, b } = await threeApart({ keptDays: 1 });
  mailbox.state = 'down';
  await visit(a, (client) => say(client, 'Old'));
  world.time.jump(0.9 * DAY_MS);
  const id = await visit(a, (client) => say(client, 'New'));
  mailbox.state = 'up';
  t.ok(await visit(a, (client) => isUploaded(client, id)));
  world.time.jump(0.2 * DAY_MS);
  t.same(await textsAt(b), ['New']);
  t.equal(await visit(a, errorOf), undefined, 'what has expired is not lost');
});

t.test('what an owner has deleted is not called lost, but a real loss is', async (t) => {
  const { mailbox, a, b } = await threeApart();
  mailbox.state = 'down';
  const id = await visit(b, async (client) => {
    await say(client, 'Stays');
    return say(client, 'Goes');
  });
  mailbox.state = 'up';
  await visit(b);
  await visit(a, (client) => act(client, (rockpool, poolId) => rockpool.retract(poolId, id)));
  t.equal(await visit(b, errorOf), undefined, 'after a deletion');

  await visit(a, async (client) => {
    for (const isOn of [false, true])
      await act(client, (rockpool, poolId) => rockpool.setMailbox(poolId, isOn));
  });
  t.equal(await visit(b, errorOf), undefined, 'after turning it off and on');

  mailbox.restore();
  t.equal(await visit(b, errorOf), 'emptied');
});
