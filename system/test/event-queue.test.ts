// Tests the order in which the virtual clock runs its events.

import fc from 'fast-check';
import t from 'tap';
import { EventQueue } from '../testing/event-queue.ts';

t.test('virtual time runs events in the order of time, then of scheduling', async (t) => {
  t.doesNotThrow(() =>
    fc.assert(
      fc.property(fc.array(fc.nat(20), { maxLength: 50 }), (delays) => {
        const queue = new EventQueue();
        const ran: { atMs: number; order: number }[] = [];
        for (const [order, delay] of delays.entries()) {
          queue.after(delay, () => ran.push({ atMs: queue.nowMs, order }));
        }
        while (queue.runNext(100));
        const sorted = delays
          .map((atMs, order) => ({ atMs, order }))
          .sort((x, y) => x.atMs - y.atMs || x.order - y.order);
        return JSON.stringify(ran) === JSON.stringify(sorted) && queue.nowMs === 100;
      }),
    ),
  );
});

t.test('a cancelled event neither runs nor advances the time', async (t) => {
  const queue = new EventQueue(100);
  const cancel = queue.after(1, () => t.fail('it has run'));
  queue.after(5, () => {});
  cancel();
  t.same([queue.size, queue.nextAtMs], [1, 105]);
});

t.test('after a jump the due events run late, but not those that they schedule', async (t) => {
  const queue = new EventQueue();
  const ran: number[] = [];
  const again = () => {
    ran.push(queue.nowMs);
    queue.after(0, again);
  };
  queue.after(1, again);
  queue.jump(10);
  queue.runDue();
  t.same(ran, [10]);
});
