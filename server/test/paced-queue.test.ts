import { setImmediate as nextTurn } from 'node:timers/promises';
import t from 'tap';
import { PART_MS, PacedQueue } from '../src/limits/paced-queue.ts';

t.test('a part of the work is short, and longer after a long turn', async (t) => {
  let nowMs = 0;
  let workMs = 0;
  function* work() {
    while (workMs < 30) {
      nowMs += PART_MS.min;
      workMs += PART_MS.min;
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
  t.same(partsMs, [PART_MS.min, PART_MS.min, 8 * PART_MS.shareOfRest, PART_MS.max]);
});

t.test('callers that wait continue in their order, one part in each turn', async (t) => {
  const queue = new PacedQueue(() => 0);
  const begun: number[] = [];
  for (const caller of [1, 2, 3]) void queue.wait(PART_MS.min).then(() => begun.push(caller));
  await nextTurn();
  t.same(begun, [1, 2]);
  await nextTurn();
  t.same(begun, [1, 2, 3]);
});
