import { readdirSync } from 'node:fs';
import t from 'tap';
import { RunningCluster } from '../kit/servers/cluster.ts';

t.test('a failed start reports the reason and deletes its data', async (t) => {
  const directory = t.testdir();
  const { TMPDIR } = process.env;
  process.env['TMPDIR'] = directory;
  t.teardown(() => {
    if (TMPDIR === undefined) delete process.env['TMPDIR'];
    else process.env['TMPDIR'] = TMPDIR;
  });
  // In this time nodes write files, but the cluster does not become ready.
  const starting = RunningCluster.start({ readyTimeoutMs: 1_500 });
  await t.rejects(starting, { message: /^not printed within 1500 ms/ });
  t.same(readdirSync(directory), []);
});
