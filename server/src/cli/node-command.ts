// `rockpool node`: runs one node until the process is asked to stop.

import { type CommandContext, command } from '@rockpool/cli';
import { NodeError } from '@rockpool/cluster';
import { loadConfig } from '../config.ts';
import { VARIABLES } from '../config-variables.ts';
import { askReload } from '../control/control-client.ts';
import { signalStart } from '../control/start-signal.ts';
import { operatorMessage } from '../operator-errors.ts';
import { printProblems } from './config-command.ts';

const NAME_COLUMNS = Math.max(...Object.keys(VARIABLES).map((name) => name.length));

export const nodeCommand = command({
  name: 'node',
  summary: 'runs one node of a cluster (configured by environment or file)',
  forms: [''],
  about: [
    'Settings, from the environment or the JSON file that ROCKPOOL_CONFIG names:',
    '',
    ...Object.entries(VARIABLES).map(([name, { initial, means }]) => {
      return `  ${name.padEnd(NAME_COLUMNS)} ${means}${initial === '' ? '' : ` [${initial}]`}`;
    }),
  ].join('\n'),
  async run(context: CommandContext): Promise<number> {
    const loaded = loadConfig(context.env);
    if (!loaded.ok) {
      printProblems(context.terminal, loaded.problems);
      return 2;
    }
    const { config } = loaded;
    const fatal = Promise.withResolvers<NodeError>();
    const started = Promise.withResolvers<void>();
    // SIGHUP reloads through the control socket, so that the reload is audited. A refusal is ignored here, because the
    // node logs the reason.
    context.onHangUp?.(() => started.promise.then(() => askReload(config.dataDir)).catch(() => {}));
    // The node's modules are imported on demand, because the other commands do not need them.
    const { waitForCluster } = await import('../forming/wait-for-cluster.ts');
    try {
      if (!(await waitForCluster(config, context))) return 0;
    } catch (error) {
      context.terminal.error(startFailure(error));
      return 1;
    }
    const endSignal = await signalStart(config.dataDir);
    const { startNode } = await import('../app.ts');
    try {
      const node = await startNode({
        config,
        env: context.env,
        onFatal: fatal.resolve,
        onReady: endSignal,
      });
      started.resolve();
      const failed = await Promise.race([fatal.promise, context.stopped]);
      await node.stop();
      if (failed === undefined) return 0;
      context.terminal.error(failed.message);
      return 1;
    } catch (error) {
      context.terminal.error(startFailure(error));
      return 1;
    } finally {
      endSignal();
    }
  },
});

function startFailure(error: unknown): string {
  if (error instanceof NodeError && error.code === 'NODE_NOT_INITIALISED') {
    return `${error.message}\nIf this node has lost its data, replace the node (docs/operating/operations.md; with containers, deploy/README.md).\nIf there is no cluster yet, make one: rockpool init --help`;
  }
  if (error instanceof Error && 'code' in error && error.code === 'EADDRINUSE') {
    const words =
      'Another program uses this port. rockpool help node lists the settings of all ports.';
    return `${error.message}\n${operatorMessage('CLI_NODE_PORT_IN_USE', words)}`;
  }
  return error instanceof Error ? error.message : String(error);
}
