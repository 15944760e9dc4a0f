// Usage: chaos-node-main.ts SOCKET. A node with a key-value state machine, configured like `rockpool node`. Ends when its
// standard input closes, so that it does not outlive its parent.
import type { ClusterLogger } from '@rockpool/cluster';
import { kvMachineModule, serveKeyValue } from '@rockpool/cluster/testing';
import { CLUSTER_VERSION } from '@rockpool/protocol';
import { loadConfig, openCluster } from '@rockpool/server';

const loaded = loadConfig(process.env);
if (!loaded.ok) throw new Error(loaded.problems.join('; '));
process.stdin.on('end', () => process.exit()).resume();
const cluster = await openCluster(loaded.config, {
  stateMachine: kvMachineModule,
  ruleVersion: CLUSTER_VERSION,
  logger: lineLogger(),
  onFatal: (error) => {
    throw error;
  },
});
await serveKeyValue(cluster, process.argv[2] ?? '');

function lineLogger(): ClusterLogger {
  const line = (fields: object, message: string): void => {
    const at = new Date().toISOString();
    process.stdout.write(`${JSON.stringify({ at, ...fields, message })}\n`);
  };
  return { debug: () => {}, info: line, warn: line, error: line };
}
