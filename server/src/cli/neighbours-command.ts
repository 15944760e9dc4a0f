// `rockpool neighbours`: runs the service in deploy/machines.yml that forwards clients to another machine while no
// local node is ready.

import { command, readPort, UsageError } from '@rockpool/cli';
import { openNeighbours } from '../neighbours/neighbours.ts';
import { splitList } from '../setting-values.ts';

const DEFAULT_PORT = '8090';

export const neighboursCommand = command({
  name: 'neighbours',
  summary: 'passes visitors on to other machines while no node of this one is ready',
  forms: ['[--port]'],
  options: {
    port: {
      value: 'PORT',
      help: 'port that the reverse proxy of this machine asks (default: 8090)',
      default: DEFAULT_PORT,
    },
  },
  notes: 'The machines are the addresses of the public host name, ROCKPOOL_HOST.',
  async run({ env, terminal, stopped, options }) {
    const host = env['ROCKPOOL_HOST'];
    if (host === undefined || host === '') throw new UsageError('ROCKPOOL_HOST is missing');
    const formerHosts = splitList(env['ROCKPOOL_FORMER_HOSTS']?.toLowerCase() ?? '');
    const neighbours = await openNeighbours({
      host,
      formerHosts,
      listenPort: readPort(options.port),
    });
    terminal.out(`Visitors are passed on at port ${neighbours.port} while no node here is ready.`);
    await stopped;
    await neighbours.close();
    return 0;
  },
});
