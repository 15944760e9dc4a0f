// The commands of `rockpool` for neither a server nor a device, but for this installation.

import type { CommandGroup } from './command.ts';
import type { GroupLoader } from './run-cli.ts';

/** `others` are the other groups, whose commands completion and the manual page have too. */
export async function installationCommands(others: readonly GroupLoader[]): Promise<CommandGroup> {
  const { completionCommand } = await import('./completion/completion-command.ts');
  const { manCommand } = await import('./man-command.ts');
  const { serviceCommand } = await import('./service/service-command.ts');
  const all = async () => [...(await Promise.all(others.map((load) => load()))), group];
  const group: CommandGroup = {
    title: 'This installation:',
    commands: [serviceCommand(), completionCommand(all), manCommand(all)],
  };
  return group;
}
