// What both kinds of `rockpool doctor` say about the answer to GET /mailbox.

/** The same as in the alert RockpoolMailboxFull. */
const NEARLY_FULL_PERCENT = 90;
/** The same as in the alert RockpoolPoolBackupsFull. */
const BACKUPS_NEARLY_FULL_PERCENT = 80;

interface MailboxVerdict {
  readonly state: 'on' | 'none' | 'down' | 'nearlyFull';
  readonly words: string;
  readonly remedy?: string;
}

/** `isAnswered`: there was an answer, and no error of a server. `info` is undefined unless it came from a mailbox. */
export function mailboxVerdict(
  isAnswered: boolean,
  info:
    | {
        readonly usedPercent: number;
        readonly fileBytesMax: number;
        readonly backup?: { readonly usedPercent: number; readonly up: number };
      }
    | undefined,
): MailboxVerdict {
  if (info === undefined && isAnswered) {
    const words = 'there is no mailbox, so messages arrive only while people are online together';
    return { state: 'none', words };
  }
  if (info === undefined) {
    const remedy = 'Start it, or read its log. Nothing is lost: devices keep what they have sent.';
    return { state: 'down', words: 'the mailbox is down', remedy };
  }
  const { usedPercent, fileBytesMax, backup } = info;
  if (usedPercent >= NEARLY_FULL_PERCENT) {
    const words = `the mailbox is nearly full (${usedPercent} %), so it deletes items early or refuses them`;
    const remedy = 'Raise ROCKPOOL_MAILBOX_QUOTA, or free space on its disk.';
    return { state: 'nearlyFull', words, remedy };
  }
  if (backup?.up === 0) {
    const words = 'the mailbox is on, but cannot use the store of its backups';
    return { state: 'on', words, remedy: 'Read its log, and check ROCKPOOL_MAILBOX_BACKUP_STORE.' };
  }
  if (backup && backup.usedPercent >= BACKUPS_NEARLY_FULL_PERCENT) {
    const words = `the backups of pools are nearly full (${backup.usedPercent} %), and take no files from 90 % on`;
    const remedy = 'Raise ROCKPOOL_MAILBOX_BACKUP_QUOTA, or free space on their disk.';
    return { state: 'nearlyFull', words, remedy };
  }
  const files =
    fileBytesMax === 0 ? 'no files' : `files of up to ${Math.floor(fileBytesMax / 1e6)} MB`;
  return { state: 'on', words: `the mailbox is on and ${usedPercent} % full, and takes ${files}` };
}
