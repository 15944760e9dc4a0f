// Gives the commands on an all-in-one machine the settings of its node, so that they need no options.

import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import type { Subcommand } from '@rockpool/cli';
import { printProblems } from '../../cli/config-command.ts';
import { isAllInOne, type MachineSettings, readMachineSettings } from './machine-settings.ts';

const SECRET_BYTES = 32;

export function withMachineSettings(command: Subcommand): Subcommand {
  return {
    ...command,
    async run(context) {
      if (!isAllInOne(context.env)) return command.run(context);
      const settings = readMachineSettings(context.env);
      const problems = prepareMachine(settings);
      if (problems.length === 0) return command.run({ ...context, env: settings.nodeEnv });
      printProblems(context.terminal, problems);
      return 1;
    },
  };
}

/** Makes the file of the secret if it is missing, because the node's configuration needs it. Returns all problems so far. */
export function prepareMachine({ dataDir, secret, problems }: MachineSettings): readonly string[] {
  if (problems.length > 0 || secret === undefined) return problems;
  const { file, text = randomBytes(SECRET_BYTES).toString('hex') } = secret;
  try {
    mkdirSync(dataDir, { recursive: true, mode: 0o700 });
    writeFileSync(file, text, { flag: 'wx', mode: 0o600, flush: true });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'EEXIST')
      return [
        `${dataDir} cannot be written (${code}). It must belong to user ${process.getuid?.()}.`,
      ];
  }
  return [];
}
