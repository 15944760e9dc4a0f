// Lists the errors of the `rockpool` command. docs/reference/errors.md is generated from this table. The printed
// message names the port, path or node in question, followed by the code.

interface OperatorError {
  readonly message: string;
  /** The remedy says what to do. It is empty if the printed message already says so. */
  readonly remedy: string;
}

const entry = (message: string, remedy = ''): OperatorError => ({ message, remedy });

export const OPERATOR_ERRORS = {
  LAUNCHER_PORT_IN_USE: entry('Another program uses the public port.'),
  LAUNCHER_PORT_FORBIDDEN: entry('This user may not listen on the public port.'),
  LAUNCHER_NO_STUN_PORT: entry('No UDP port from 3478 to 3677 is free for STUN.'),
  LAUNCHER_NO_CERTIFICATE: entry('The authority gave no certificate for the name of --host.'),
  LAUNCHER_OWN_CERTIFICATE: entry('Your own certificate or its key cannot be used.'),
  LAUNCHER_NOT_LISTED: entry('This machine does not find itself in the list of machines.'),
  RELAY_NO_COTURN: entry('The relay needs coturn, which is not installed.'),
  RELAY_PORT_IN_USE: entry('Another program uses a port of the relay.'),
  LAUNCHER_PHONE_ADDRESS: entry(
    'The address for phones is not of this machine, or its port is in use.',
  ),
  LAUNCHER_NODE_COUNT: entry('The data belongs to a cluster with another number of nodes.'),
  LAUNCHER_DATA_PARTIAL: entry(
    'The data directory holds only a part of a cluster.',
    'If the cluster has run before, make a new one from the data of one node (rockpool recover).',
  ),
  LAUNCHER_DATA_VERSION: entry('Another version of Rockpool wrote the data.'),
  LAUNCHER_DATA_IN_USE: entry('A running Rockpool uses this data directory.'),
  LAUNCHER_DATA_FOREIGN: entry(
    '--fresh does not delete a directory that rockpool up did not create.',
    'Name another directory with --data, or empty this one.',
  ),
  LAUNCHER_FOLDER_NAME: entry(
    'The web client cannot be built in a folder with "#" or "?" in its path.',
  ),
  LAUNCHER_BUILD_FAILED: entry('The web client could not be built.', 'Run npm ci again.'),
  CLI_CONFIG_INVALID: entry('The listed settings are invalid (docs/reference/settings.md).'),
  CLI_INIT_PARTIAL: entry(
    'Only some of the data directories hold a node.',
    'If most nodes are lost, recover the cluster (docs/operating/backup.md).',
  ),
  CLI_FORM_FAILED: entry('The first node of the new cluster could not create its data.'),
  CLI_FORM_EXISTS: entry('No backup was restored, because a node still belongs to a cluster.'),
  CLI_FORM_TIMEOUT: entry('Not all expected nodes were there in time.'),
  NODE_WAITING: entry('The node has no data, and waits for a cluster.'),
  CLI_INIT_NOT_NEW: entry('Backups or other directories show that there has been a cluster here.'),
  CLI_CANNOT_TELL: entry('The command could not find out whether it is safe to go on.'),
  CLI_INIT_NOT_FIRST: entry('Other machines may have a cluster under this host name.'),
  CLI_JOIN_OTHER_CLUSTER: entry(
    'The token belongs to another cluster than the one at this host name.',
  ),
  CLI_JOIN_OTHER_NODE: entry('The data directory holds a node that did not join with this token.'),
  CLI_HOST_CHANGED: entry('No passkey would work under the new host name.'),
  CLI_MAJORITY_NEEDED: entry('Without this node the cluster would refuse changes.'),
  CLI_ONLY_COPY: entry(
    'No other machine has all mail and backups yet.',
    'rockpool status shows each copy, and what holds it up.',
  ),
  CLI_BACKUP_EXISTS: entry('The file exists already.'),
  CLI_BACKUP_UNWRITABLE: entry(
    'The backup could not be written completely, and was removed.',
    'Check the free space and who may write there.',
  ),
  CLI_BACKUP_UNREADABLE: entry('The backup cannot be read.'),
  CLI_BACKUP_POOLS: entry(
    'The copy of the backups of pools is damaged or incomplete, or could not be restored.',
    'See docs/operating/pool-backups.md, "Copy and restore".',
  ),
  CLI_BACKUP_KEY: entry('The secret key of an encrypted backup is missing or wrong.'),
  CLI_RECOVER_UNCONFIRMED: entry('The recovery, which can lose data, was not confirmed.'),
  CLI_CANNOT_ASK: entry(
    'The command has a question, but no terminal to ask it.',
    'To answer yes, run it again with --yes.',
  ),
  CLI_NO_TERMINAL: entry(
    'The secret was not printed, because the output is not a terminal.',
    'Add --print to print it anyway.',
  ),
  CLI_NODE_PORT_IN_USE: entry('Another program uses a port of this node.'),
  MAILBOX_PORT: entry('The mailbox cannot listen.', 'Choose another --port or --address.'),
  MAILBOX_DATA: entry('The mailbox cannot use its directory.', 'Name another one with --data.'),
  TURN_SECRET_FILE: entry(
    'The file with the secret or password of the TURN server cannot be used.',
  ),
  CLI_DEPARTURE_SLOW: entry(
    'The node has not left all groups yet.',
    'Check that the remaining nodes are connected. Run the command again to see the progress.',
  ),
  NODE_UNREACHABLE: entry(
    'No node runs on this data directory, or it belongs to another user.',
    'Check --data.',
  ),
} as const satisfies Readonly<Record<string, OperatorError>>;

export type OperatorErrorCode = keyof typeof OPERATOR_ERRORS;

/** Represents an expected failure, whose message is printed for the operator. */
export class OperatorFailure extends Error {
  readonly code: OperatorErrorCode;

  constructor(code: OperatorErrorCode, words: string, options?: ErrorOptions) {
    super(operatorMessage(code, words), options);
    this.name = 'OperatorFailure';
    this.code = code;
  }
}

/** Returns the message to print, followed by the code that docs/reference/errors.md explains. */
export function operatorMessage(code: OperatorErrorCode, words: string): string {
  return `${words} (${code})`;
}
