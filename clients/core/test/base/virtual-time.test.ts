import { pbkdf2 } from 'node:crypto';
import { stat } from 'node:fs/promises';
import t from 'tap';
import { VirtualTime } from '../../testing/virtual-time.ts';

t.test('virtual time stands still while a real file is read', async (t) => {
  const time = new VirtualTime();
  const startMs = time.nowMs();
  // These occupy the threads that read files, as a slow disk would.
  for (let thread = 0; thread < 4; thread++) pbkdf2('', '', 50_000, 32, 'sha256', () => {});
  await time.settled(stat(import.meta.filename));
  t.equal(time.nowMs(), startMs);
});
