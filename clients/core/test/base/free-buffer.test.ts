import t from 'tap';
import { freeBuffer } from '../../src/base/free-buffer.ts';

t.test('a whole buffer is freed, and one that others share is not', async (t) => {
  const whole = new Uint8Array(8).fill(1);
  freeBuffer(whole.subarray(0, 4));
  t.equal(whole[7], 1);
  freeBuffer(whole);
  t.equal(whole.length, 0);
  t.doesNotThrow(() => freeBuffer(whole));
});
