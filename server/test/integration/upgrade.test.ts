import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LEVEL } from '@rockpool/protocol';
import { until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import { run } from '../kit/run-command.ts';
import { ORIGIN, TestCluster } from '../kit/test-cluster.ts';

t.test('an operator holds and finishes the upgrade of a cluster of level 1', async (t) => {
  const cluster = await TestCluster.start(1, {}, 1);
  t.teardown(() => cluster.discard());
  const upgrade = (...args: string[]) => run('upgrade', ...args, '--data', cluster.dataDir('1'));
  const helloOf = async (query: string) => (await cluster.client('1', ORIGIN, query)).hello;
  t.equal((await helloOf('?level=2')).level, 1);

  const restart = async () => {
    await cluster.stopNode('1');
    await cluster.startNode('1');
    await cluster.ready();
  };
  const risesAtMs = async () => JSON.parse((await upgrade('--json')).out).level.risesAtMs;
  await until(async () => (await risesAtMs()) !== undefined);
  const before = await risesAtMs();
  await restart();
  t.ok(Math.abs((await risesAtMs()) - before) < 10, 'a restart does not begin the wait anew');
  t.match(await upgrade('hold'), { code: 0, out: /^level 1, .* on node 1, which holds it\n/ });
  await restart();
  const { out } = await upgrade('--json');
  t.match(JSON.parse(out), { level: { cluster: 1, newest: LEVEL, isHeld: true }, peers: [] });

  const renewKey = () => run('renew-key', '--data', cluster.dataDir('1'));
  t.match(await renewKey(), { code: 1, errors: /KEY_LEVEL.*run rockpool upgrade finish/ });

  const open = await cluster.client('1', ORIGIN, '?level=2');
  t.match(await upgrade('finish'), { code: 0, out: `level ${LEVEL}\n` });
  t.same((await open.push('drain')).to, ['1'], '[GW-19] clients connect anew to learn the level');
  t.match(await upgrade('finish'), { code: 0 }, 'a second time there is nothing to do');
  t.match(await upgrade('hold'), { code: 1, errors: /^Nothing is left to hold/ });
  t.equal((await helloOf('?level=2')).level, LEVEL);
  t.notOk('level' in (await helloOf('')), 'released clients refuse unknown fields');
  const { metricsPort } = cluster.running.get('1')!;
  const metrics = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
  t.match(metrics, `rockpool_level{of="cluster"} ${LEVEL}`);
  const lines = cluster.logged.map((line) => JSON.parse(line));
  t.match(lines[0], { msg: 'Rockpool starts', newestLevel: LEVEL });
  t.match(await renewKey(), { code: 0, out: /^Node 1 has a new key/ });
  t.match(await run('audit', '--data', cluster.dir), { out: /renew-key.*KEY_LEVEL.*renew-key/s });
  t.match(await upgrade('later'), { code: 2, errors: /finish, hold, or neither/ });
});

/** Has this status, and knows no other request. Resolves to its data directory. */
async function fakeNode(t: Test, cluster: unknown): Promise<string> {
  const dataDir = await mkdtemp(join(tmpdir(), 'rockpool-fake-'));
  t.teardown(() => rm(dataDir, { recursive: true }));
  const refusal = { ok: false, code: 'PROTOCOL_MALFORMED', detail: 'not a request' };
  const server = createServer((socket) => {
    socket.once('data', (line) => {
      const answer = String(line).includes('status') ? { ok: true, value: { cluster } } : refusal;
      socket.end(`${JSON.stringify(answer)}\n`);
    });
  });
  server.listen(join(dataDir, 'control.sock'));
  await once(server, 'listening');
  t.teardown(() => server.close());
  return dataDir;
}

t.test('a node that is away is shown as such', async (t) => {
  const peers = [{ node: { name: '3' }, connected: false, level: 2, holdsLevel: false }];
  const level = { cluster: 1, newest: 2, isHeld: false };
  const dataDir = await fakeNode(t, { level, peers, self: { name: '1' } });
  const { out } = await run('upgrade', '--data', dataDir);
  t.match(out, 'only after you start node 3\n');
  t.match(out, '\nnode 3  away, level 2');
});

t.test('a command that an older node does not know says what to do', async (t) => {
  const dataDir = await fakeNode(t, { peers: [], self: { name: '1' } });
  for (const word of ['hold', 'finish']) {
    const told = await run('upgrade', word, '--data', dataDir);
    t.match(told, { code: 1, errors: /older version.* Restart it with the new one/ });
  }
  t.match(await run('upgrade', '--data', dataDir), { code: 0, out: /restart it with the new one/ });
});
