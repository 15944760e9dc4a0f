// Loads one command for devices without the others, which takes half the time.

import type { Subcommand } from '@rockpool/cli';
import { FEATURES } from './features.ts';

const loaded = new Map<string, Subcommand>();

/** By name, in the order of the help. */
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
