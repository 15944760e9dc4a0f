import type { TextEntry } from '@rockpool/client-core';
import { TestWorld, writtenConversation } from '@rockpool/client-core/testing';
import t from 'tap';
import { conversationError, cpuMsPerMessage } from '../src/conversation/conversation-bench.ts';

t.test('the engine shows the written conversation with replies, edits and reactions', async (t) => {
  const world = new TestWorld();
  const device = world.device();
  const first = device.open(world.adminFragment);
  await first.succeeds(first.rockpool.createAccount());
  await first.succeeds(first.rockpool.createPool('Harbour'));
  const models = (await device.store.list(`record/${first.pool.id}/`)).map(([, row]) => row);
  await first.stop();
  await device.store.write([...writtenConversation(models.slice(0, 1), 200)]);
  const person = device.open();
  await world.time.pass(1_000);
  const texts = person.pool.entries.filter((entry): entry is TextEntry => entry.kind === 'text');
  t.equal(texts.length, 200);
  t.ok(texts.some(({ replyTo }) => replyTo?.text !== undefined));
  t.ok(texts.some(({ versions }) => versions?.length === 2));
  t.ok(texts.some(({ reactions }) => reactions?.length === 1));
  await person.stop();
});

t.test('a message reaches all devices of a small pool, and is measured', async (t) => {
  const { first, warm } = await cpuMsPerMessage(10, 1, { deliveries: 0, devices: 0 });
  t.ok(first > 0 && warm > 0);
});

t.test(
  'the bench fails if a search or jump is slow, or the CPU outgrows the receivers',
  async (t) => {
    const errorFor = (searchMs: number, cpuMs: number, warmMs = 499, jumpMs = 999) =>
      conversationError({
        searchMs: { median: searchMs },
        'cpuMsPerMessage.8': { median: 7 },
        'cpuMsPerMessage.64': { median: 63 },
        'cpuMsPerMessage.500': { median: cpuMs },
        'warmCpuMsPerMessage.8': { median: 7 },
        'warmCpuMsPerMessage.64': { median: 63 },
        'warmCpuMsPerMessage.500': { median: warmMs },
        jumpToOldestMs: { median: jumpMs },
      });
    t.equal(errorFor(99, 499), undefined);
    t.match(errorFor(100, 499), /search/);
    t.match(errorFor(99, 499, 499, 1_000), /jump/);
    t.match(errorFor(99, 1_500), /at 500 devices$/);
    t.match(errorFor(99, 499, 1_500), /at 500 devices$/);
  },
);
