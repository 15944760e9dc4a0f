import t from 'tap';
import { startNode } from '../../src/index.ts';
import { TestCluster } from '../kit/test-cluster.ts';

t.test('a node starts with only the settings and allowances of the first release', async (t) => {
  const cluster = await TestCluster.start(1);
  t.teardown(() => cluster.discard());
  await cluster.stopNode('1');
  const { origins, phoneOrigin, backup, relay, push, logFormat, peer, ...first } =
    cluster.config('1');
  const config = { ...first, peer: { address: peer.address, port: peer.port } };
  const allowances = { sockets: { points: 5, seconds: 60 } };
  cluster.running.set('1', await startNode({ config, allowances, logSink: () => {} }));
  await cluster.ready();
  await t.resolves(cluster.client('1'));
});
