// The `rockpool` commands for running a device.

import type { CommandGroup } from '@rockpool/cli';
import { commandLoaders } from './load-command.ts';

export const deviceCommands: CommandGroup = {
  title: 'A device of yours:',
  commands: await Promise.all(Array.from((await commandLoaders()).values(), (load) => load())),
};
