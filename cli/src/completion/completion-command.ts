// `rockpool completion`: prints a script with which a shell completes the arguments of `rockpool`.

import { type CommandGroup, type Subcommand, UsageError } from '../command.ts';
import { command } from '../declare-command.ts';
import { COMMAND_PATH } from '../installation.ts';
import { shellWord } from '../shell-word.ts';
import { bashScript } from './bash.ts';
import { type CommandWords, wordsOf } from './command-words.ts';
import { fishScript } from './fish.ts';
import { zshScript } from './zsh.ts';

const SCRIPTS = new Map([
  ['bash', bashScript],
  ['zsh', zshScript],
  ['fish', fishScript],
]);

/** The shell may read its settings before `rockpool` is on the PATH. Stands between single quotes. */
const COMMAND = shellWord(COMMAND_PATH).replaceAll("'", "'\\''");

/** `load` returns all commands of `rockpool`. */
export function completionCommand(load: () => Promise<readonly CommandGroup[]>): Subcommand {
  return command({
    name: 'completion',
    summary: 'completes these commands when you press Tab in your shell',
    forms: ['bash|zsh|fish'],
    about: [
      'Prints a script for the shell. To switch completion on, for new shells:',
      '',
      `  bash  echo 'eval "$(${COMMAND} completion bash)"' >>~/.bashrc`,
      `  zsh   echo 'eval "$(${COMMAND} completion zsh)"' >>~/.zshrc`,
      `  fish  echo '${COMMAND} completion fish | source' >>~/.config/fish/config.fish`,
    ].join('\n'),
    async run({ terminal, positionals }) {
      const script = SCRIPTS.get(positionals[0] ?? '');
      if (script === undefined || positionals.length > 1) {
        throw new UsageError('name your shell: bash, zsh or fish');
      }
      const commands = byName((await load()).flatMap((group) => group.commands.map(wordsOf)));
      terminal.out(script([...commands, helpCommand(commands)]));
      return 0;
    },
  });
}

/** Two groups may have a command of the same name, with different options. */
function byName(commands: readonly CommandWords[]): readonly CommandWords[] {
  const merged = new Map<string, CommandWords>();
  for (const command of commands) {
    const known = merged.get(command.name);
    const options = [...(known?.options ?? []), ...command.options];
    merged.set(command.name, {
      ...(known ?? command),
      options: [...new Map(options.map((option) => [option.name, option])).values()],
    });
  }
  return [...merged.values()];
}

/** It is in no group. */
function helpCommand(commands: readonly CommandWords[]): CommandWords {
  const choices = commands.map(({ name }) => name);
  return {
    name: 'help',
    summary: 'lists all commands, or explains one',
    options: [],
    arguments: [{ name: 'COMMAND', kind: 'choice', choices }],
  };
}
