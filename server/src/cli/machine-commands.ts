// On an all-in-one machine, runs each command with the settings of the local node, so that it needs no options.

import type { Subcommand } from '@rockpool/cli';
import { missingOnMachine } from '../launcher/machine/machine-check.ts';
import { prepareMachine } from '../launcher/machine/machine-secret.ts';
import { isAllInOne, readMachineSettings } from '../launcher/machine/machine-settings.ts';
import { configCommand, printProblems } from './config-command.ts';

export function withMachineSettings(command: Subcommand): Subcommand {
  return {
    ...command,
    async run(context) {
      if (!isAllInOne(context.env)) return command.run(context);
      const settings = readMachineSettings(context.env);
      const problems = [...prepareMachine(settings)];
      if (command === configCommand && problems.length === 0)
        problems.push(...(await missingOnMachine(settings)));
      if (problems.length === 0) return command.run({ ...context, env: settings.nodeEnv });
      printProblems(context.terminal, problems);
      return 1;
    },
  };
}
