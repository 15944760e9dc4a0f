// The commands for files.

import type { CommandGroup } from '@rockpool/cli';
import { filesCommand } from './files-command.ts';
import { receiveCommand } from './receive-command.ts';
import { sendCommand } from './send-command.ts';

export const transferCommands: CommandGroup = {
  title: 'Files:',
  commands: [sendCommand, receiveCommand, filesCommand],
};
