// `rockpool doctor`: tests the network and the connections of this device, or the web client of a server.

import { parseArgs } from 'node:util';
import { command, parserOptions, UsageError } from '@rockpool/cli';
import { type ConnectionReport, connectionReport } from '@rockpool/client-core';
import { AGENT_OPTIONS, EXIT, EXIT_CODES, withAgent } from '../../cli/with-agent.ts';
import { measureNetwork } from '../../platform/adapters/network.ts';
import { parseStunUrl } from '../../platform/adapters/stun-url.ts';
import { jsonLine } from '../../platform/plain-text.ts';
import { doctorServer } from './doctor-server.ts';
import { reportInWords } from './report-words.ts';
import { DOCTOR } from './requests.ts';

const SERVERS_MAX = 16;

export const doctorCommand = command({
  name: 'doctor',
  summary: 'tests the network and connections of this device, or the web client of a server',
  forms: ['--network [--stun] [--json]', 'URL [--json]'],
  terms: {
    URL: 'compare the web client that this server delivers with the one of this release',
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
    // --host is an option of the command for servers.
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
    const { terminal, options, positionals } = context;
    const [server, ...more] = positionals;
    if ((server === undefined) !== (options.network === true) || more.length > 0) {
      throw new UsageError('give either --network or the address of one server');
    }
    if (server !== undefined) return doctorServer(context, server, options);
    let shown: ConnectionReport | undefined;
    const show = (report: ConnectionReport) => {
      shown = report;
      terminal.out(
        options.json === true ? jsonLine({ event: 'network', ...report }) : reportInWords(report),
      );
    };
    const { stun } = options;
    const code =
      stun === undefined
        ? await withAgent(context, options, async ({ agent }) => {
            show(await agent.request(DOCTOR.check, {}));
          })
        : await withoutAgent(stun, show);
    return code === EXIT.done && shown?.tone === 'bad' ? EXIT.failed : code;
  },
});

async function withoutAgent(
  list: string,
  show: (report: ConnectionReport) => void,
): Promise<number> {
  const urls = list.split(',').map((url) => url.trim());
  const wrong = urls.find((url) => parseStunUrl(url) === undefined);
  if (wrong !== undefined) throw new UsageError(`"${wrong}" is not stun:HOST:PORT`);
  if (urls.length > SERVERS_MAX)
    throw new UsageError(`--stun takes at most ${SERVERS_MAX} servers`);
  const network = await measureNetwork(urls);
  show(connectionReport({ network, peers: [], serverOnline: true, relay: 'membersOnly' }));
  return EXIT.done;
}
