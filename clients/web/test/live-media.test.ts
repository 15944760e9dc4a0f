// The decisions behind broadcasts and calls that need no browser.
import t from 'tap';
import { PLAYOUT_MS, Playout } from '../src/features/broadcast/playout.ts';
import { nextQuality } from '../src/features/broadcast/quality.ts';

t.test('a late listener skips the old chunks with which it begins', (t) => {
  const playout = new Playout();
  for (const seconds of [10, 11, 12]) playout.onArrived(seconds * 1e6, 500);
  t.equal(playout.dueMs(12e6), 500 + PLAYOUT_MS);
  t.ok(playout.dueMs(11e6) < 500);
  t.end();
});

t.test('one late chunk changes nothing, and a longer way is followed after some seconds', (t) => {
  const playout = new Playout();
  const arrive = (fromMs: number, toMs: number, delayMs: number) => {
    for (let ms = fromMs; ms < toMs; ms += 100) playout.onArrived(ms * 1000, ms + delayMs);
    return playout.dueMs(toMs * 1000) - toMs - PLAYOUT_MS;
  };
  t.equal(arrive(0, 5_000, 40), 40);
  t.equal(arrive(5_000, 5_500, 900), 40);
  t.equal(arrive(5_500, 10_000, 900), 900);
  t.end();
});

t.test('the bit rate falls within seconds on a slow uplink, and comes back slowly', (t) => {
  let quality = { share: 1, seconds: 60 };
  const pass = (seconds: number, isCongested: boolean) => {
    for (let second = 0; second < seconds; second++) quality = nextQuality(quality, isCongested);
    return Math.round(quality.share * 100);
  };
  t.same([pass(3, true), pass(2, true), pass(60, true)], [60, 36, 10]);
  t.same([pass(10, false), pass(300, false)], [10, 100]);
  t.end();
});
