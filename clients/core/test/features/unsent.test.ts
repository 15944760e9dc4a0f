import t from 'tap';
import { threeApart, visit } from '../../testing/apart.ts';
import { act } from '../../testing/conversation.ts';

t.test('whatever a person does is unsent until the mailbox has it', async (t) => {
  const { world, mailbox, a } = await threeApart();
  const poll = { question: 'When?', options: ['Friday', 'Sunday'] };
  const { entryId } = await visit(a, (it) => it.succeeds(it.rockpool.createPoll(it.pool.id, poll)));
  const acts: Record<string, Parameters<typeof act>[1]> = {
    reaction: (it, pool) => it.react(pool, entryId, '👍', true),
    vote: (it, pool) => it.vote(pool, entryId, [0]),
    pin: (it, pool) => it.markEntry(pool, entryId, 'pin', true),
    important: (it, pool) => it.markEntry(pool, entryId, 'important', true),
    confirm: (it, pool) => it.markEntry(pool, entryId, 'confirm', true),
    'the end of a poll': (it, pool) => it.closePoll(pool, entryId),
    rule: (it, pool) => it.setRules(pool, { keptDays: 30 }),
    "the pool's name": (it, pool) => it.renamePool(pool, 'Quay'),
    deletion: (it, pool) => it.retract(pool, entryId),
  };
  await visit(a, async (client) => {
    for (const [name, step] of Object.entries(acts)) {
      mailbox.state = 'down';
      await act(client, step);
      t.equal(client.rockpool.hasUnsent(), true, name);
      mailbox.state = 'up';
      await world.time.pass(120_000);
      t.equal(client.rockpool.hasUnsent(), false, name);
    }
  });
});
