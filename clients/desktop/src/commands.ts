// Defines the group of `rockpool` commands that run a device.

import type { CommandGroup } from '@rockpool/cli';
import { commandLoaders } from './load-command.ts';

export const deviceCommands: CommandGroup = {
  title: 'A device of yours:',
  examples: [
    ['agent --server https://pool.example.org', 'adds this machine to your account'],
    ['agent "INVITE-LINK" --name Alerts', 'makes an account for a bot instead'],
    ['say "Hello" --to "Book club"', 'writes a message while that agent runs'],
  ],
  commands: await Promise.all(Array.from(commandLoaders().values(), (load) => load())),
};
