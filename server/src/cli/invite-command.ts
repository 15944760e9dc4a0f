// `rockpool invite --first-admin`: creates a one-time link for the first administrator. The link is a secret, so it is printed only
// to a terminal unless --print is given: otherwise it could end up in a log.

import { command, UsageError } from '@rockpool/cli';
import { askFirstAdminInvite, ControlError } from '../control/control-client.ts';
import { operatorMessage } from '../operator-errors.ts';
import { startedNodeDirectory } from './wait-for-start.ts';

export const inviteCommand = command({
  name: 'invite',
  summary: 'makes a one-time link for the first administrator',
  forms: ['--first-admin [--data] [--print]'],
  about:
    'Once there is an administrator, a link makes an ordinary account: see rockpool accounts promote.',
  options: {
    'first-admin': { help: 'the link makes the first account, which is an administrator' },
    data: { value: 'DIR', help: 'the data directory of a running node (else ROCKPOOL_DATA)' },
    print: { help: 'prints the link even if the output is not a terminal (it is a secret)' },
  },
  async run(context) {
    const { terminal, options } = context;
    if (options['first-admin'] !== true) throw new UsageError('--first-admin is missing');
    if (!terminal.interactive && options.print !== true) {
      const words =
        'The link is a secret, and the output is not a terminal. Add --print to print it anyway.';
      terminal.error(operatorMessage('CLI_NO_TERMINAL', words));
      return 1;
    }
    const data = await startedNodeDirectory(context, options.data, 'ready');
    try {
      const { link, expiresAtMs } = await askFirstAdminInvite(data);
      terminal.out(link);
      const minutes = Math.round((expiresAtMs - Date.now()) / 60_000);
      terminal.error(`The link works once, within ${minutes} minutes. Earlier links are void.`);
      return 0;
    } catch (error) {
      if (!(error instanceof ControlError)) throw error;
      terminal.error(error.message);
      return 1;
    }
  },
});
