// `rockpool neighbours`: the service of deploy/machines.yml that leads visitors to another machine.

import {
  type CommandContext,
  readOptions,
  readPort,
  type Subcommand,
  UsageError,
} from '@rockpool/cli';
import { openNeighbours } from '../neighbours/neighbours.ts';
import { splitList } from '../setting-values.ts';

const DEFAULT_PORT = '8090';

export const neighboursCommand: Subcommand = {
  name: 'neighbours',
  summary: 'passes visitors on to other machines while no node of this one is ready',
  usage: [
    'rockpool neighbours [--port 8090]',
    '',
    '  --port  port that the front door of this machine asks',
    '',
    'The machines are the addresses of the public host name, ROCKPOOL_HOST.',
  ].join('\n'),
  async run({ args, env, terminal, stopped }: CommandContext): Promise<number> {
    const options = readOptions(args, { port: { type: 'string', default: DEFAULT_PORT } });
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
};
