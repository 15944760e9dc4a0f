// Lists the `rockpool` commands for operators of servers.

import type { CommandGroup } from '@rockpool/cli';
import { accountsCommand } from './accounts-command.ts';
import { auditCommand } from './audit-command.ts';
import { backupCommand } from './backup-command.ts';
import { branchesCommand } from './branches-command.ts';
import { configCommand } from './config-command.ts';
import { doctorCommand } from './doctor-command.ts';
import { formCommand } from './form-command.ts';
import { graceCommand } from './grace-command.ts';
import { initCommand } from './init-command.ts';
import { inviteCommand } from './invite-command.ts';
import { joinCommand } from './join-command.ts';
import { withMachineSettings } from './machine-commands.ts';
import { mailboxCommand } from './mailbox-command.ts';
import { mayStopCommand } from './may-stop-command.ts';
import { neighboursCommand } from './neighbours-command.ts';
import { nodeCommand } from './node-command.ts';
import { notifyCommand } from './notify-command.ts';
import { recoverCommand } from './recover-command.ts';
import { relayCommand } from './relay-command.ts';
import { removeCommand } from './remove-command.ts';
import { reloadCommand, renewKeyCommand } from './renew-commands.ts';
import { replaceCommand } from './replace-command.ts';
import { restoreCommand } from './restore-command.ts';
import { statusCommand } from './status-command.ts';
import { stunCommand } from './stun-command.ts';
import { testAlertCommand } from './test-alert-command.ts';
import { tokenCommand } from './token-command.ts';
import { upCommand } from './up-command.ts';
import { upgradeCommand } from './upgrade-command.ts';
import { verifyCommand } from './verify-command.ts';

export const serverCommands: CommandGroup = {
  title: 'A server:',
  topic: {
    name: 'server',
    hint: '"rockpool up" starts one, and "rockpool help server" lists the commands for servers.',
  },
  commands: [
    upCommand,
    nodeCommand,
    configCommand,
    reloadCommand,
    initCommand,
    formCommand,
    inviteCommand,
    accountsCommand,
    statusCommand,
    doctorCommand,
    testAlertCommand,
    mayStopCommand,
    tokenCommand,
    joinCommand,
    removeCommand,
    replaceCommand,
    renewKeyCommand,
    backupCommand,
    verifyCommand,
    restoreCommand,
    recoverCommand,
    upgradeCommand,
    graceCommand,
    branchesCommand,
    auditCommand,
    mailboxCommand,
    stunCommand,
    relayCommand,
    notifyCommand,
    neighboursCommand,
  ].map((command) => (command === upCommand ? command : withMachineSettings(command))),
  settings:
    'Settings of a server: "rockpool help node" lists them, "rockpool config" shows those in force.',
};
