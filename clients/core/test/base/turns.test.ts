import t from 'tap';
import { Turns } from '../../src/base/turns.ts';

t.test('a step waits for the one before it, whose failure only its caller gets', async (t) => {
  const turns = new Turns();
  const events: string[] = [];
  const failing = turns.run(async () => {
    await new Promise(setImmediate);
    events.push('first');
    throw new Error('refused');
  });
  const later = turns.run(() => events.push('second'));
  await turns.settled();
  t.same(events, ['first', 'second']);
  await t.rejects(failing, /refused/);
  t.equal(await later, 2);
});
