// `rockpool token`: creates a token with which one new machine can join the cluster. The token is a secret, so it is printed only to
// a terminal unless --print is given: otherwise it could end up in a log.

import { command } from '@rockpool/cli';
import { askToken, ControlError } from '../control/control-client.ts';
import { operatorMessage } from '../operator-errors.ts';
import { startedNodeDirectory } from './wait-for-start.ts';

const LOOPBACK = /^(127\.|localhost:|\[::1\])/;
const LOOPBACK_HINT =
  'Only this machine can reach the address in this token. To add another machine, make a token with --address HOST:PORT, and start the new node with ROCKPOOL_PEERS=NAME=HOST:PORT, the name and address of this node.';

export const tokenCommand = command({
  name: 'token',
  summary: 'makes a token with which one new machine can join the cluster',
  forms: ['[--address] [--data] [--print]'],
  options: {
    address: {
      value: 'HOST:PORT',
      help: 'where the new machine reaches the peer port of this node (default: the address that the other nodes use)',
      default: '',
    },
    data: { value: 'DIR', help: 'the data directory of a running node (else ROCKPOOL_DATA)' },
    print: { help: 'prints the token even if the output is not a terminal (it is a secret)' },
  },
  async run(context) {
    const { terminal, options } = context;
    if (!terminal.interactive && options.print !== true) {
      const words =
        'The token is a secret, and the output is not a terminal. Add --print to print it anyway.';
      terminal.error(operatorMessage('CLI_NO_TERMINAL', words));
      return 1;
    }
    const data = await startedNodeDirectory(context, options.data, 'ready');
    try {
      const { token, address, expiresAtMs } = await askToken(data, options.address);
      terminal.out(token);
      const minutes = Math.round((expiresAtMs - Date.now()) / 60_000);
      terminal.error(
        [
          `The token works once, within ${minutes} minutes, while this node runs. On the new machine, which must reach ${address}, run:`,
          '  rockpool join TOKEN --name NAME --peer-address HOST:PORT --data DIR',
          'HOST:PORT is where the other nodes reach the new one. Then start the node there: rockpool node',
          'With containers on a further machine, write the token into deploy/.env there, as MACHINE_TOKEN (docs/operating/other-ways.md).',
          ...(LOOPBACK.test(address) ? [LOOPBACK_HINT] : []),
        ].join('\n'),
      );
      return 0;
    } catch (error) {
      if (!(error instanceof ControlError)) throw error;
      terminal.error(error.message);
      return 1;
    }
  },
});
