import t from 'tap';
import { ClockGuard } from '../src/driver/clock-guard.ts';

const HOUR_MS = 3_600_000;

/** The guard of node a1. The first letter of a node names its machine. */
function guarded() {
  const time = { monotonicMs: 0, errorMs: 0 };
  const guard = new ClockGuard({
    self: 'a1',
    clock: { monotonicMs: () => time.monotonicMs, nowMs: () => time.monotonicMs + time.errorMs },
    places: { machineOf: (node) => node.slice(0, 1) },
  });
  const hear = (errorMs: number, ...peers: readonly string[]) => {
    for (const peer of peers) guard.observe(peer, time.monotonicMs + errorMs);
  };
  return { guard, time, hear };
}

t.test('a clock counts as wrong when two recent others agree against it', async (t) => {
  const { guard, time, hear } = guarded();
  hear(90_000, 'b');
  t.notOk(guard.isClockOff(), 'with two clocks it is unknown which one is wrong');
  hear(0, 'c');
  t.notOk(guard.isClockOff(), 'the other clock is wrong');
  hear(85_000, 'c');
  t.ok(guard.isClockOff());
  t.equal(guard.aheadMs, -85_000);
  time.monotonicMs = 20_000;
  t.notOk(guard.isClockOff(), 'the samples are too old');
});

t.test('frames that were held up on the way do not count', async (t) => {
  const { guard, hear } = guarded();
  hear(0, 'b', 'c');
  hear(-9_000, 'b', 'c');
  t.notOk(guard.isClockOff());
});

t.test('frames that waited while the process was paused say nothing about its clock', async (t) => {
  const { guard, time, hear } = guarded();
  hear(0, 'b', 'c');
  for (const monotonicMs of [60_000, 60_500]) {
    time.monotonicMs = monotonicMs;
    hear(-59_000, 'b', 'c');
    t.notOk(guard.isClockOff(), 'a delayed frame does not count');
  }
  time.monotonicMs = 62_100;
  hear(100_000, 'b', 'c');
  t.ok(guard.isClockOff(), 'later frames count again');
});

t.test('a jump of the own clock shows before the next tick or frame', async (t) => {
  const { guard, time, hear } = guarded();
  hear(0, 'b', 'c');
  t.notOk(guard.isClockOff());
  time.errorMs = HOUR_MS;
  t.equal(guard.aheadMs, HOUR_MS);
  t.ok(guard.isClockOff());
  time.errorMs = 0;
  t.notOk(guard.isClockOff());
});

t.test('a peer whose clock is far from the median is known not to lead', async (t) => {
  const { guard, time, hear } = guarded();
  hear(0, 'b');
  hear(HOUR_MS, 'c');
  t.notOk(guard.isClockOff());
  t.same([guard.isOff('b'), guard.isOff('c')], [false, true]);
  for (time.monotonicMs = 1_000; time.monotonicMs <= 11_000; time.monotonicMs += 1_000) {
    hear(0, 'b', 'd');
    guard.isClockOff();
  }
  t.notOk(guard.isOff('c'), 'it may have been set since its last frame');
});

t.test('three nodes of one machine do not outvote two other machines', async (t) => {
  const wrong = guarded();
  wrong.time.errorMs = HOUR_MS;
  wrong.hear(HOUR_MS, 'a2', 'a3');
  wrong.hear(0, 'b', 'c');
  t.ok(wrong.guard.isClockOff());
  const right = guarded();
  right.hear(HOUR_MS, 'b1', 'b2', 'b3');
  right.hear(0, 'c');
  t.notOk(right.guard.isClockOff());
});
