import { setImmediate } from 'node:timers/promises';
import t from 'tap';
import { ConcurrencyLimit } from '../../src/concurrency-limit.ts';
import { TurnQueue } from '../../src/thread/turn-queue.ts';

t.test('many messages are handled in order, for a few milliseconds per turn', async (t) => {
  let nowMs = 0;
  const handled: number[] = [];
  const queue = new TurnQueue<number>(
    (message) => {
      handled.push(message);
      nowMs += 1;
    },
    () => nowMs,
  );
  const all = Array.from({ length: 100 }, (_, at) => at);
  for (const message of all) queue.add(message);
  const perTurn = [handled.length];
  while (handled.length < all.length) {
    const before = handled.length;
    await setImmediate();
    perTurn.push(handled.length - before);
  }
  t.same(handled, all);
  t.ok(Math.max(...perTurn) <= 4, `at most 4 ms in a turn: ${perTurn}`);
  await setImmediate();
  queue.add(100);
  t.equal(handled.at(-1), 100, 'a single one does not wait');
});

t.test('a slow message delays the others by one turn at most', async (t) => {
  let nowMs = 0;
  const handled: string[] = [];
  const queue = new TurnQueue<string>(
    (message) => {
      handled.push(message);
      nowMs += 50;
    },
    () => nowMs,
  );
  for (const message of ['a', 'b', 'c']) queue.add(message);
  t.same(handled, ['a']);
  await setImmediate();
  t.same(handled, ['a', 'b']);
  await setImmediate();
  t.same(handled, ['a', 'b', 'c']);
});

t.test('64 reads run at a time, the others wait', async (t) => {
  const slots = new ConcurrencyLimit(64);
  const pending: PromiseWithResolvers<number>[] = [];
  const begun: number[] = [];
  const reads = Array.from({ length: 200 }, (_, at) =>
    slots.run(() => {
      begun.push(at);
      const read = Promise.withResolvers<number>();
      pending.push(read);
      return read.promise;
    }),
  );
  const outcomes = Promise.allSettled(reads);
  await setImmediate();
  t.equal(begun.length, 64);
  pending[0]!.reject(new Error('unreadable'));
  pending[1]!.resolve(1);
  await setImmediate();
  t.equal(begun.length, 66, 'a failed read frees its slot too');
  for (let at = 2; at < 200; at += 1) {
    pending[at]!.resolve(at);
    await setImmediate();
  }
  const settled = await outcomes;
  t.same(
    begun,
    settled.map((_, at) => at),
  );
  t.same(settled.filter(({ status }) => status === 'rejected').length, 1);
  const again = slots.run(async () => 'read');
  t.equal(await again, 'read');
});
