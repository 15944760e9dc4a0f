// `rockpool mailbox`: runs the server that keeps encrypted messages and files for devices that are offline.

import { command } from '@rockpool/cli';
import {
  MAILBOX_OPTIONS,
  MAILBOX_VARIABLES,
  type MailboxSettings,
  readMailboxSettings,
} from '../mailbox/settings.ts';
import { operatorMessage } from '../operator-errors.ts';

export const mailboxCommand = command({
  name: 'mailbox',
  summary: 'runs the mailbox, which keeps sealed messages and files for devices that are away',
  forms: [
    '--data --nodes [--address] [--port] [--metrics-port] [--trusted-proxies] [--machines] [--peer-address] [--cluster-secret-file] [--quota] [--pool-quota] [--account-quota] [--file-max] [--free-min] [--backup-quota] [--backup-pool-quota] [--backup-account-quota] [--backup-store]',
  ],
  options: MAILBOX_OPTIONS,
  notes: [
    'The proxy must send /mailbox and /mailbox/* to it. It can read no item (docs/operating/mailbox-server.md).',
    'With ROCKPOOL_BACKUP_DIR it keeps a copy of the backups of pools in that folder (docs/operating/pool-backups.md).',
    `Sizes may have a unit, as in 20GB. They also have variables, such as ${MAILBOX_VARIABLES['pool-quota']} for --pool-quota.`,
  ].join('\n'),
  async run({ env, terminal, stopped, options }) {
    const settings = readMailboxSettings(options, env);
    // The mailbox's code is imported on demand, because the other commands do not need it.
    const { startMailbox } = await import('../mailbox/start-mailbox.ts');
    const mailbox = await startMailbox(settings).catch((error: Error) => {
      terminal.error(startFailure(error, settings));
    });
    if (mailbox === undefined) return 1;
    await stopped;
    await mailbox.stop();
    return 0;
  },
});

function startFailure(
  { code, syscall, message }: NodeJS.ErrnoException,
  { dataDir }: MailboxSettings,
): string {
  if (syscall === 'listen')
    return operatorMessage('MAILBOX_PORT', `The mailbox cannot listen: ${message}.`);
  const words =
    code === 'STORE_IN_USE'
      ? `Another mailbox uses ${dataDir}.`
      : code === 'STORE_VERSION'
        ? `A newer version wrote ${dataDir}. Delete everything in it except the subfolder "backup". Devices upload the missing messages again.`
        : `The mailbox cannot use ${dataDir}: ${message}`;
  return operatorMessage('MAILBOX_DATA', words);
}
