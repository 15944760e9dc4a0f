// `rockpool up`: runs a complete Rockpool on this machine.

import { command, type Subcommand, UsageError } from '@rockpool/cli';
import { confirmFresh } from '../launcher/confirm-fresh.ts';
import {
  LAUNCHER_OPTIONS,
  readLauncherOptions,
  refuseOptionsKeptByNpm,
} from '../launcher/launcher-options.ts';
import { isAllInOne } from '../launcher/machine/machine-settings.ts';
import { printProblems } from './config-command.ts';

const baseUpCommand = command({
  name: 'up',
  summary: 'runs a complete Rockpool on this machine',
  forms: [
    '[--nodes] [--port] [--data] [--host [--authority]] [--phone] [--mailbox] [--no-mailbox] [--fresh [--yes]] [--demo]',
  ],
  options: LAUNCHER_OPTIONS,
  notes:
    'These options are for trying it out. With ROCKPOOL_ALL_IN_ONE=yes it is one machine of a deployment (deploy/README.md).',
  async run(context) {
    const { args, env, stopped } = context;
    if (isAllInOne(env)) {
      if (args.length > 0)
        throw new UsageError('with ROCKPOOL_ALL_IN_ONE it takes variables, and no options');
      const { runMachine } = await import('../launcher/machine/run-machine.ts');
      return runMachine(context, (problems) => printProblems(context.terminal, problems));
    }
    const options = readLauncherOptions(args, env);
    const yes = context.options.yes === true;
    if (options.fresh && !(await confirmFresh(context, options.dataDir, yes))) {
      context.terminal.out('Nothing was deleted, and Rockpool was not started.');
      return 1;
    }
    const { launch } = await import('../launcher/launch.ts');
    return launch(options, stopped);
  },
});

export const upCommand: Subcommand = {
  ...baseUpCommand,
  async run(context) {
    // Without `--`, npm takes an option for itself and passes on only its value. This is checked before parsing, which
    // would report that value as a stray argument.
    refuseOptionsKeptByNpm(context.env);
    return baseUpCommand.run(context);
  },
};
