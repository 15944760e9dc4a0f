// Loads one command for devices without the others, which takes half the time.

import type { Subcommand } from '@rockpool/cli';
import { loadFeatures } from './features.ts';

/** By name, in the order of the help. */
export async function commandLoaders(): Promise<ReadonlyMap<string, () => Promise<Subcommand>>> {
  const features = await loadFeatures();
  const agent = async () => (await import('./cli/agent-command.ts')).agentCommand(features);
  const others = features.flatMap(({ commands = {} }) => Object.entries(commands));
  return new Map([
    ['agent', agent],
    ...others.map(([name, load]) => [name, () => load(features)] as const),
  ]);
}
