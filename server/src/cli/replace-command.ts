// `rockpool replace`: replaces a node, which may be dead, with a node that has joined.

import { command, UsageError } from '@rockpool/cli';
import { askReplacement } from '../control/control-client.ts';
import { startedNodeDirectory } from './wait-for-start.ts';
import { watchDeparture } from './watch-departure.ts';

export const replaceCommand = command({
  name: 'replace',
  summary: 'replaces a node, running or dead, with one that has joined',
  forms: ['OLD NEW [--data]'],
  terms: {
    'OLD, NEW': 'names or ids; NEW has joined (rockpool join) and runs, OLD need not run',
  },
  options: {
    data: {
      value: 'DIR',
      help: 'the data directory of a running node that stays (else ROCKPOOL_DATA)',
    },
  },
  async run(context) {
    const { terminal, stopped, options: values, positionals } = context;
    const [former, node, ...more] = positionals;
    if (former === undefined || node === undefined || more.length > 0) {
      throw new UsageError('give two nodes: OLD and NEW');
    }
    const data = await startedNodeDirectory(context, values.data, 'ready', [former]);
    return await watchDeparture({
      data,
      node: former,
      terminal,
      stopped,
      ask: () => askReplacement(data, former, node),
      done: ({ name, id }) =>
        `Node ${node} has replaced node ${name} (${id}), which has left the cluster.`,
    });
  },
});
