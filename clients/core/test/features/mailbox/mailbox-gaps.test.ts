// What one device shows reaches the others through the mailbox, also if its author and the beginning of its log never come back.

import t from 'tap';
import { positionOfEntry } from '../../../src/records/logs/entry-id.ts';
import { DAY_MS, textsAt, threeApart, visit } from '../../../testing/apart.ts';
import { act, say } from '../../../testing/conversation.ts';
import { withoutDefaults } from '../../../testing/defaults.ts';
import type { TestClient, TestDevice } from '../../../testing/test-client.ts';

// A backup would deliver what the mailbox fails to, and so hide its faults.
withoutDefaults(t);

async function rounds(count: number, ...places: readonly TestDevice[]): Promise<void> {
  for (let round = 0; round < count; round++) for (const place of places) await visit(place);
}

const signIn = (client: TestClient) => client.succeeds(client.rockpool.signIn());

t.test('[BOX-12] loose records are uploaded for a device that lacks them', async (t) => {
  const { mailbox, a, b, c } = await threeApart();
  mailbox.state = 'down';
  const pushed = await visit(b, async (client) => {
    await say(client, 'in the gap');
    return client.openPool.logs.reader.readAt([positionOfEntry(await say(client, 'beyond'))]);
  });
  await visit(c, ({ openPool }) => openPool.peers.sync.receive(pushed.map(({ wire }) => wire)));
  mailbox.state = 'up';
  await visit(c);
  t.same(await textsAt(a), ['beyond']);
});

t.test('[BOX-5] a new phone learns that the mailbox is on, though no owner comes', async (t) => {
  const { world, mailbox, b, c } = await threeApart();
  mailbox.restore();
  const phone = world.device(b.authenticator);
  await visit(phone, signIn);
  await visit(phone, (client) => say(client, 'from the new phone'));
  await visit(c, (client) => say(client, 'hello'));
  await rounds(3, phone, c);
  t.same(await textsAt(c), ['from the new phone', 'hello']);
});

t.test('[BOX-6] a key opens whose maker has come and gone meanwhile', async (t) => {
  const { world, a, b, c, userC } = await threeApart();
  world.time.jump(31 * DAY_MS);
  await visit(world.device(c.authenticator), signIn);
  await visit(a, (client) => say(client, 'under its key'));
  await visit(a, (client) => act(client, (it, pool) => it.endMembership(pool, userC)));
  await rounds(2, b, a);
  t.same(await textsAt(b), ['under its key']);
});

t.test('keys and statuses come in one round trip, and waiting records in the next', async (t) => {
  const { world, mailbox, a, b } = await threeApart();
  await visit(a, (client) => client.sendText('hello'));
  mailbox.roundTripMs = 100;
  const readMs = new Map<string, number>();
  mailbox.lie = (item) => {
    readMs.set(item.kind, world.time.nowMs());
    return [item];
  };
  const reader = b.open();
  await reader.until('it has come', () => reader.texts.includes('hello'));
  const firstMs = readMs.get('key') ?? 0;
  t.same([readMs.get('status'), readMs.get('records')], [firstMs, firstMs + 100]);
  await reader.stop();
});
