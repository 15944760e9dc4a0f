// The `rockpool` commands for running a device.

import type { CommandGroup } from '@rockpool/cli';
import { agentCommand } from './cli/agent-command.ts';
import { exportCommand } from './features/archive/export-command.ts';
import { importCommand } from './features/archive/import-command.ts';
import { doctorCommand } from './features/doctor/doctor-command.ts';
import { statusCommand } from './features/doctor/status-command.ts';
import { limitsCommand } from './features/limits/limits-command.ts';
import {
  editCommand,
  reactCommand,
  replyCommand,
  retractCommand,
} from './features/messages/message-commands.ts';
import { messagesCommand } from './features/messages/messages-command.ts';
import { sayCommand } from './features/messages/say-command.ts';
import { nearbyCommand } from './features/nearby/nearby-command.ts';
import { devicesCommand } from './features/own-devices/devices-command.ts';
import { poolsCommand } from './features/pools/pools-command.ts';
import { relayingCommand } from './features/relaying/relaying-command.ts';
import { foldersCommand } from './features/shared-folders/folders-command.ts';
import { openCommand } from './features/window/open-command.ts';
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
