import { setImmediate } from 'node:timers/promises';
import t from 'tap';
import { runInSlots } from '../test-slots.ts';

t.test('a third file runs only while a core is idle, and a fourth never', async (t) => {
  const ends = new Map<string, () => void>();
  let sample = Promise.withResolvers<number>();
  const results = runInSlots(
    ['a', 'b', 'c', 'd'],
    (file) => new Promise<string>((resolve) => ends.set(file, () => resolve(file))),
    () => sample.promise,
  );
  const startedAfter = async (idleCores: number) => {
    await setImmediate();
    const last = sample;
    sample = Promise.withResolvers();
    last.resolve(idleCores);
    await setImmediate();
    return [...ends.keys()].join('');
  };
  t.equal(await startedAfter(0.1), 'ab');
  t.equal(await startedAfter(1), 'abc');
  t.equal(await startedAfter(1), 'abc');
  ends.get('b')?.();
  t.equal(await startedAfter(0), 'abc');
  ends.get('a')?.();
  t.equal(await startedAfter(0), 'abcd');
  for (const end of ends.values()) end();
  t.same(await results, ['a', 'b', 'c', 'd']);
});
