// `rockpool doctor`: tests the network and the connections of this device, or the web client of a server.

import { parseArgs } from 'node:util';
import { command, parserOptions, UsageError } from '@rockpool/cli';
import { AGENT_OPTIONS, EXIT_CODES } from '../../cli/with-agent.ts';
import { doctorServer } from './web-client-report.ts';

export const doctorCommand = command({
  name: 'doctor',
  summary: 'tests the network and connections of this device, or the web client of a server',
  forms: ['--network [--stun] [--json]', 'URL [--json]'],
  terms: {
    URL: 'compare the web client that this server delivers with the one of this release, and tell whether it has a mailbox',
  },
  options: {
    network: { help: 'test the network and the connections of the running agent' },
    stun: {
      value: 'URL,URL',
      help: 'test only the network, with these servers (stun:HOST:PORT); needs no agent',
    },
    ...AGENT_OPTIONS,
  },
  notes: EXIT_CODES.replace('1 failed', '1 failed or found a problem'),
  isFor: (args) => {
    // --host belongs to the `doctor` command for servers, and is parsed here to tell the two commands apart.
    const options = {
      ...parserOptions(AGENT_OPTIONS),
      stun: { type: 'string' },
      host: { type: 'string' },
    } as const;
    const { values, positionals } = parseArgs({ args: [...args], options, strict: false });
    return (
      positionals.length > 0 || 'network' in values || ('stun' in values && !('host' in values))
    );
  },
  async run(context) {
    const { options, positionals } = context;
    const [server, ...more] = positionals;
    if ((server === undefined) !== (options.network === true) || more.length > 0) {
      throw new UsageError('give either --network or the address of one server');
    }
    if (server !== undefined) return doctorServer(context, server, options);
    // The network report is imported only here, because it loads the engine, which a test of a server does not need.
    return (await import('./network-report.ts')).doctorNetwork(context, options);
  },
});
