// The `rockpool` commands for running a device.

import type { CommandGroup } from '@rockpool/cli';
import { agentCommand } from './agent-command.ts';
import { devicesCommand } from './devices-command.ts';
import { doctorCommand } from './doctor-command.ts';
import { exportCommand } from './export-command.ts';
import { foldersCommand } from './folders-command.ts';
import { importCommand } from './import-command.ts';
import { limitsCommand } from './limits-command.ts';
import { editCommand, reactCommand, replyCommand, retractCommand } from './message-commands.ts';
import { messagesCommand } from './messages-command.ts';
import { nearbyCommand } from './nearby-command.ts';
import { openCommand } from './open-command.ts';
import { poolsCommand } from './pools-command.ts';
import { relayingCommand } from './relaying-command.ts';
import { sayCommand } from './say-command.ts';
import { statusCommand } from './status-command.ts';
import { transferCommands } from './transfer-commands.ts';

export const deviceCommands: CommandGroup = {
  title: 'A device of yours:',
  commands: [
    agentCommand,
    openCommand,
    devicesCommand,
    poolsCommand,
    messagesCommand,
    sayCommand,
    replyCommand,
    reactCommand,
    editCommand,
    retractCommand,
    ...transferCommands.commands,
    nearbyCommand,
    limitsCommand,
    foldersCommand,
    exportCommand,
    importCommand,
    relayingCommand,
    statusCommand,
    doctorCommand,
  ],
};
