import { spawnSync } from 'node:child_process';
import t from 'tap';
import { KeyedQueues, SerialQueue } from '../src/serial-queue.ts';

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

t.test('the handler of a failure runs before the next step', async (t) => {
  const queue = new SerialQueue();
  const events: string[] = [];
  queue.run(() => Promise.reject(new Error('refused'))).catch(() => events.push('handled'));
  await queue.run(() => events.push('next'));
  t.same(events, ['handled', 'next']);
});

t.test('the failure of a pushed step is not swallowed', async (t) => {
  const script = `import { SerialQueue } from '${import.meta.resolve('../src/serial-queue.ts')}';
    new SerialQueue().push(() => { throw new Error('a bug'); });`;
  const ended = spawnSync(process.execPath, ['--input-type=module', '--eval', script]);
  t.equal(ended.status, 1);
  t.match(String(ended.stderr), /Error: a bug/);
});

t.test(
  'only steps with the same key wait for each other, and idle keys are forgotten',
  async (t) => {
    const queues = new KeyedQueues();
    const held = Promise.withResolvers<void>();
    const events: string[] = [];
    const first = queues.run('a', () => held.promise);
    const second = queues.run('a', () => events.push('a'));
    await queues.run('b', () => events.push('b'));
    t.same(
      [...queues.busy].map(([key, { length }]) => [key, length]),
      [['a', 2]],
    );
    held.reject(new Error('refused'));
    await Promise.all([t.rejects(first, /refused/), second]);
    t.same(events, ['b', 'a']);
    t.equal(queues.busy.size, 0);
  },
);
