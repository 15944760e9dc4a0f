// The commands of `rockpool` for neither a server nor a device, but for this installation.

import type { CommandGroup } from './command.ts';
import { completionCommand } from './completion/completion-command.ts';
import { manCommand } from './man-command.ts';
import type { GroupLoader } from './run-cli.ts';
import { serviceCommand } from './service/service-command.ts';

/** `others` are the other groups, whose commands completion and the manual page have too. */
export function installationCommands(others: readonly GroupLoader[]): CommandGroup {
  const all = async () => [...(await Promise.all(others.map((load) => load()))), group];
  const group: CommandGroup = {
    title: 'This installation:',
    commands: [serviceCommand(), completionCommand(all), manCommand(all)],
  };
  return group;
}
