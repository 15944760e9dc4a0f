// `rockpool replace`: a node that has joined replaces another one, which may be dead.

import { type CommandContext, readArguments, type Subcommand, UsageError } from '@rockpool/cli';
import { askReplacement } from '../control/control-client.ts';
import { startedNodeDirectory } from './wait-for-start.ts';
import { watchDeparture } from './watch-departure.ts';

export const replaceCommand: Subcommand = {
  name: 'replace',
  summary: 'replaces a node, running or dead, with one that has joined',
  usage: [
    'rockpool replace OLD NEW [--data DIR]',
    '',
    '  OLD, NEW    names or ids; NEW has joined (rockpool join) and runs, OLD need not run',
    '  --data DIR  the data directory of a running node that stays (else ROCKPOOL_DATA)',
  ].join('\n'),
  async run(context: CommandContext): Promise<number> {
    const { args, terminal, stopped } = context;
    const { values, positionals } = readArguments(args, { data: { type: 'string' } });
    const [former, node, ...more] = positionals;
    if (former === undefined || node === undefined || more.length > 0) {
      throw new UsageError('give two nodes: OLD and NEW');
    }
    const data = await startedNodeDirectory(context, values.data, 'ready', [former]);
    return await watchDeparture({
      data,
      terminal,
      stopped,
      ask: () => askReplacement(data, former, node),
      done: ({ name, id }) =>
        `Node ${node} has replaced node ${name} (${id}), which has left the cluster.`,
    });
  },
};
