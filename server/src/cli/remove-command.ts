// `rockpool remove`: removes a node from its cluster, whether it runs or not.

import { command, UsageError } from '@rockpool/cli';
import { askRemoval } from '../control/control-client.ts';
import { startedNodeDirectory } from './wait-for-start.ts';
import { watchDeparture } from './watch-departure.ts';

export const removeCommand = command({
  name: 'remove',
  summary: 'removes a node from the cluster for good',
  forms: ['NODE [--data]'],
  terms: {
    NODE: 'name or id of the node to remove; it need not run',
  },
  options: {
    data: {
      value: 'DIR',
      help: 'the data directory of another node, which must run (else ROCKPOOL_DATA)',
    },
  },
  async run(context) {
    const { terminal, stopped, options: values, positionals } = context;
    const [node, ...more] = positionals;
    if (node === undefined || more.length > 0) throw new UsageError('give one NODE to remove');
    const data = await startedNodeDirectory(context, values.data, 'ready', [node]);
    return await watchDeparture({
      data,
      node,
      terminal,
      stopped,
      ask: () => askRemoval(data, node),
      done: ({ name, id }) => `Node ${name} (${id}) has left the cluster.`,
      unneeded: 'You can delete its data.',
    });
  },
});
