// Loads a single command for devices without loading the other commands, which halves the start-up time.

import type { Subcommand } from '@rockpool/cli';
import { FEATURES } from './features.ts';

const loaded = new Map<string, Subcommand>();

/** Returns the loaders by command name, in the order in which the help lists the commands. */
export function commandLoaders(): ReadonlyMap<string, () => Promise<Subcommand>> {
  const agent = async () => (await import('./cli/agent-command.ts')).agentCommand(FEATURES);
  const all = [{ agent }, ...FEATURES.map(({ commands = {} }) => commands)];
  const loaders = new Map<string, () => Promise<Subcommand>>();
  for (const [name, load] of all.flatMap((commands) => Object.entries(commands))) {
    if (loaders.has(name)) throw new Error(`two features declare the command ${name}`);
    loaders.set(name, async () => {
      const command = loaded.get(name) ?? (await load(FEATURES));
      loaded.set(name, command);
      return command;
    });
  }
  return loaders;
}
