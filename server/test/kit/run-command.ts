// Runs a command of `rockpool` with a fake terminal.

import { type Environment, runCli } from '@rockpool/cli';
import { serverCommands } from '../../src/cli/command-group.ts';

export function run(...args: string[]) {
  return runTyping('', ...args);
}

/** `typed` is the input for questions. Without it, nobody can be asked. */
export function runTyping(typed: string, ...args: string[]) {
  return runWith({ typed }, ...args);
}

export async function runWith(
  {
    typed = '',
    env = {},
    stopped = Promise.resolve(),
  }: { typed?: string; env?: Environment; stopped?: Promise<void> },
  ...args: string[]
) {
  const out: string[] = [];
  const errors: string[] = [];
  const drawn: string[] = [];
  const terminal = {
    out: (text: string) => void out.push(text),
    error: (text: string) => void errors.push(text),
    draw: (text: string) => void drawn.push(text),
    interactive: true,
    ...(typed !== '' && { askSecret: async () => '' }),
    columns: () => 80,
    input: (async function* () {
      yield Buffer.from(typed);
    })(),
  };
  const context = { args, env, terminal, stopped };
  const code = await runCli([async () => serverCommands], context);
  return { code, out: out.join('\n'), errors: errors.join('\n'), drawn: drawn.join('') };
}
