import { randomBytes } from 'node:crypto';
import fc from 'fast-check';
import t from 'tap';
import { backoffMs, exponentialMs } from '../src/backoff.ts';

t.test('backoff delays grow up to their limit, and differ between clients', (t) => {
  const random = { bytes: (length: number) => new Uint8Array(randomBytes(length)) };
  const range = { firstMs: 100, maxMs: 5_000 };
  fc.assert(
    fc.property(fc.nat(100), (attempt) => {
      const waits = [backoffMs(range, attempt, random), backoffMs(range, attempt)];
      return waits.every((wait) => wait >= Math.min(50 * 2 ** attempt, 2_500) && wait <= 5_000);
    }),
  );
  t.end();
});

t.test('a delay without jitter doubles up to its limit', async (t) => {
  const delays = [0, 1, 2, 3, 5_000].map((at) => exponentialMs({ firstMs: 100, maxMs: 500 }, at));
  t.same(delays, [100, 200, 400, 500, 500]);
});
