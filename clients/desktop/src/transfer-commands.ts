// Groups the commands for files.

import type { CommandGroup } from '@rockpool/cli';
import { filesCommand } from './features/files/files-command.ts';
import { receiveCommand } from './features/files/receive-command.ts';
import { sendCommand } from './features/files/send-command.ts';

export const transferCommands: CommandGroup = {
  title: 'Files:',
  commands: [sendCommand, receiveCommand, filesCommand],
};
