import t from 'tap';
import { fetchHistory, memoryError } from '../src/history/history-bench.ts';

t.test('a short history is fetched and measured', async (t) => {
  const figures = await fetchHistory(300, 3);
  t.ok(figures.firstPageMs > 0 && figures.allSyncedCpuSeconds > 0 && figures.reopenMs > 0);
  t.ok(figures.firstPageAfterConnectMs < figures.firstPageMs);
  t.ok(Number.isFinite(figures.memoryMiB));
});

t.test('the bench fails if the long history needs much more memory', async (t) => {
  const withLong = (median: number) => ({
    'short.memoryMiB': { median: 9 },
    memoryMiB: { median },
  });
  t.equal(memoryError(withLong(10)), undefined);
  t.match(memoryError(withLong(90)), /9 MiB for 10000 messages, 90 MiB for 100000/);
});
