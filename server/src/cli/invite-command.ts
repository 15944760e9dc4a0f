// `rockpool invite --first-admin`: creates a one-time link for the first administrator. The link is a secret, so it is printed only
// to a terminal unless --print is given: otherwise it could end up in a log.

import { type CommandContext, readOptions, type Subcommand, UsageError } from '@rockpool/cli';
import { askFirstAdminInvite, ControlError } from '../control/control-client.ts';
import { operatorMessage } from '../operator-errors.ts';
import { startedNodeDirectory } from './wait-for-start.ts';

export const inviteCommand: Subcommand = {
  name: 'invite',
  summary: 'makes a one-time link for the first administrator',
  usage: [
    'rockpool invite --first-admin [--data DIR] [--print]',
    '',
    'Once there is an administrator, a link makes an ordinary account: see rockpool accounts promote.',
    '',
    '  --data DIR  the data directory of a running node (else ROCKPOOL_DATA)',
    '  --print     prints the link even if the output is not a terminal (it is a secret)',
  ].join('\n'),
  async run(context: CommandContext): Promise<number> {
    const { args, terminal } = context;
    const options = readOptions(args, {
      'first-admin': { type: 'boolean' },
      data: { type: 'string' },
      print: { type: 'boolean' },
    });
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
};
