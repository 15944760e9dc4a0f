// Builds the sentences about a shared folder that both the agent's warnings and `rockpool folders` use.

import { countInWords } from '@rockpool/client-core/for-commands';
import type { FolderState, UnsentChanges } from './folder-rows.ts';

const command = (words: string) => `\`rockpool folders ${words}\``;

/** Gives the advice for each state in which a folder is paused. `id` is the folder's short id. */
export const PAUSE_ADVICE: Readonly<Partial<Record<FolderState, (id: string) => string>>> = {
  paused: (id) => `Nothing is sent or fetched until ${command(`resume ${id}`)}.`,
  emptied: (id) =>
    `Many files are gone or overwritten here. Get them back with ${command(`resume ${id} --fetch`)}, or make the same changes on all devices with --send.`,
  setBack: (id) =>
    `The directory is from an earlier time, as after restoring a backup. Bring it up to date with ${command(`resume ${id} --fetch`)}, or set all devices back to it with --send.`,
  missing: (id) =>
    `The directory or its .rockpool is gone. Mount its disk, name its new place with ${command(`move ${id} DIR`)}, or fill it again with ${command(`resume ${id} --fetch`)}.`,
  noPool: (id) =>
    `This device is not in the folder's pool. ${command(`leave ${id}`)} keeps the files.`,
};

/** Gives the advice for the problems that do not go away by themselves. */
export const PROBLEM_ADVICE: Readonly<Record<string, (id: string) => string>> = {
  unavailable: (id) =>
    `If the device that has these files is gone for good, run ${command(`give-up ${id}`)}.`,
  binFull: (id) =>
    `Make the bin larger with ${command(`set ${id} --bin SIZE`)}, or delete these files here too with ${command(`resume ${id} --delete`)}.`,
};

const REASONS: Readonly<Record<string, string>> = {
  changing: 'is being changed here',
  blocked:
    'something else is in its place, such as an ignored file or a name that differs only in case',
  unavailable: 'no connected device has it',
  diskFull: 'the disk is full',
  unsupported: 'its name or kind cannot be shared, or it is on another file system',
  inUse: 'a program has it open; it follows once that closes it',
  binFull: 'it was deleted elsewhere, and stays here because the bin could not keep it',
  ignoreRules:
    'The rules in .rockpool/ignore cannot be read: their encoding is unknown or mixed, or they are too long. Save them as UTF-8, in at most 256 KiB.',
  EACCES: 'no permission',
};

export function reasonInWords(reason: string): string {
  return REASONS[reason] ?? reason;
}

/** Explains why changes are not sent, and what the person can do. */
export function obstacleInWords({ reason, isForBackup }: UnsentChanges): string {
  const place = isForBackup ? 'backup' : 'mailbox';
  if (reason === 'noRoom' && isForBackup)
    return 'The backup is full. Deleted files make room after three days, and whoever runs the servers can give it more.';
  if (reason === 'noRoom')
    return 'The mailbox is full. Whoever runs the servers can give it more room.';
  if (reason === 'unreachable') return `The ${place} cannot be reached.`;
  if (reason === 'tooLarge')
    return `A file is too large for the ${place}, and goes only to a computer that is on.`;
  return 'Another computer with the folder must be on.';
}

export function unsentInWords(unsent: UnsentChanges): string {
  const { changes, reason, isForBackup } = unsent;
  if (reason === undefined) {
    const count = countInWords(changes, 'change', 'changes');
    return `${isForBackup ? 'Backing up' : 'Sending'} ${count}.`;
  }
  const count = countInWords(changes, 'change is', 'changes are');
  return `${count} not ${isForBackup ? 'backed up' : 'sent'}. ${obstacleInWords(unsent)}`;
}

/** `id` is the folder's short id. */
export function backupQuestion(id: string): string {
  return `Say whether the pool's backup may keep it, encrypted: ${command(`set ${id} --backup`)}, or --no-backup.`;
}

export const NEEDS_WRITER =
  'It has changes of a removed device, which arrive only when a device that may write is online.';

export const ONLY_MISSING =
  'In a directory, restore brings back only missing files. To make it as it was, add --as-of TIME.';
