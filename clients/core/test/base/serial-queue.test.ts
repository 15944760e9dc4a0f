import t from 'tap';
import { SerialQueue } from '../../src/base/serial-queue.ts';

t.test('a step waits for the one before it, whose failure only its caller gets', async (t) => {
  const queue = new SerialQueue();
  const events: string[] = [];
  const failing = queue.run(async () => {
    await new Promise(setImmediate);
    events.push('first');
    throw new Error('refused');
  });
  const later = queue.run(() => events.push('second'));
  await queue.settled();
  t.same(events, ['first', 'second']);
  await t.rejects(failing, /refused/);
  t.equal(await later, 2);
});
