import t from 'tap';
import type { Clock } from '../src/driver/clock.ts';
import { TickWheel } from '../src/driver/tick-wheel.ts';

const TICK_MS = 50;

/** A wheel with a clock and event loop that the test controls. */
function wheel() {
  const state = { nowMs: 1_000, order: [] as string[], interval: () => {}, cancelled: false };
  const rest = { isAllowed: false, intervalMs: 0 };
  const later: (() => void)[] = [];
  const clock: Clock = {
    nowMs: () => 0,
    monotonicMs: () => state.nowMs,
    after: () => () => {},
    every: (intervalMs, run) => {
      rest.intervalMs = intervalMs;
      state.interval = run;
      return () => {
        state.cancelled = true;
      };
    },
    soon: (run) => later.push(run),
  };
  const made = new TickWheel({
    clock,
    tickMs: TICK_MS,
    heartbeatTicks: 2,
    mayRest: () => rest.isAllowed,
    tick: (mayCampaign) => state.order.push(mayCampaign ? 'tick' : 'tick without campaign'),
  });
  /** The timer fires after this time. Pending socket data is read before scheduled callbacks run. */
  const fire = (elapsedMs: number, isRead = () => {}): readonly string[] => {
    state.order = [];
    state.nowMs += elapsedMs;
    state.interval();
    isRead();
    for (const run of later.splice(0)) run();
    return state.order;
  };
  made.start();
  return { made, state, rest, fire };
}

t.test('there is one tick per interval, even if the timer drifts and jitters', (t) => {
  const { fire } = wheel();
  let ticks = 0;
  for (let at = 0; at < 1_000; at += 1) {
    const done = fire([50, 51, 49.6, 50.4][at % 4]!);
    t.ok(done.length <= 2);
    ticks += done.length;
  }
  t.ok(Math.abs(ticks - 1_005) <= 1, `${ticks} ticks in 50,250 ms`);
  t.end();
});

t.test('after a pause one tick is made up, and no node campaigns', (t) => {
  const { fire } = wheel();
  t.same(fire(50), ['tick']);
  t.same(fire(10_000), ['tick without campaign', 'tick without campaign']);
  t.same(fire(50), ['tick']);
  t.same(fire(99), ['tick', 'tick'], 'late by less than half a heartbeat');
  t.same(fire(102), ['tick without campaign', 'tick without campaign']);
  t.end();
});

t.test('at rest it wakes rarely and loses no tick, and a group that wakes gets no burst', (t) => {
  const { made, rest, fire } = wheel();
  rest.isAllowed = true;
  t.same([fire(50).length, rest.intervalMs], [1, 500]);
  t.same([fire(500).length, rest.intervalMs, made.lagMs], [10, 500, 0]);
  rest.isAllowed = false;
  t.same([fire(500, () => made.endRest()), rest.intervalMs], [[], 50]);
  t.same(fire(50), ['tick']);
  t.end();
});

t.test('pending socket data is read before the ticks', (t) => {
  const { fire, state } = wheel();
  const order = fire(5_000, () => state.order.push('read'));
  t.equal(order[0], 'read');
  t.equal(order.length, 3);
  t.end();
});

t.test('the longest delay is reported for ten to twenty seconds', (t) => {
  const { made, fire } = wheel();
  t.equal(made.lagMs, 0);
  fire(50);
  fire(350);
  t.equal(made.lagMs, 300);
  for (let at = 0; at < 200; at += 1) fire(50);
  t.equal(made.lagMs, 300);
  for (let at = 0; at < 210; at += 1) fire(50);
  t.equal(made.lagMs, 0);
  t.end();
});

t.test('no tick follows stop(), not even one that was due', (t) => {
  const { made, fire, state } = wheel();
  t.same(
    fire(50, () => made.stop()),
    [],
  );
  t.ok(state.cancelled);
  t.end();
});
