import { setImmediate as nextTurn } from 'node:timers/promises';
import t from 'tap';
import { PacedQueue, TIME_SLICE_MS } from '../src/limits/paced-queue.ts';

t.test('a part of the work is short, and longer after a long turn', async (t) => {
  let nowMs = 0;
  let workMs = 0;
  function* work() {
    while (workMs < 30) {
      nowMs += TIME_SLICE_MS.min;
      workMs += TIME_SLICE_MS.min;
      yield undefined;
    }
  }
  new PacedQueue(() => nowMs).add(work());
  const partsMs = [workMs];
  for (const restMs of [0, 8, 1000]) {
    const beforeMs = workMs;
    nowMs += restMs;
    await nextTurn();
    partsMs.push(workMs - beforeMs);
  }
  t.same(partsMs, [
    TIME_SLICE_MS.min,
    TIME_SLICE_MS.min,
    8 * TIME_SLICE_MS.shareOfRest,
    TIME_SLICE_MS.max,
  ]);
});

t.test('callers that wait continue in their order, one part in each turn', async (t) => {
  let nowMs = 0;
  const queue = new PacedQueue(() => nowMs);
  const begun: number[] = [];
  const call = async (caller: number) => {
    await queue.wait();
    // Work counts even if it comes several promises later.
    for (const _ of [1, 2, 3]) await Promise.resolve();
    nowMs += TIME_SLICE_MS.min;
    begun.push(caller);
  };
  for (const caller of [1, 2, 3]) void call(caller);
  await nextTurn();
  t.same(begun, [1, 2]);
  await nextTurn();
  t.same(begun, [1, 2, 3]);
});

t.test('[GW-25] short jobs that come one by one within a turn share its part', async (t) => {
  let nowMs = 0;
  let done = 0;
  const queue = new PacedQueue(() => nowMs);
  const next = () => {
    nowMs += TIME_SLICE_MS.min / 2;
    done += 1;
    return { done: true, value: undefined } as const;
  };
  for (let job = 0; job < 4; job += 1) queue.add({ next });
  t.equal(done, 2);
  await nextTurn();
  t.equal(done, 4);
});
