// Answers questions about a shared folder's state in the pool's backup.

import type { FolderMail } from '@rockpool/client-core/folders';
import type { LocalFolderStatus } from '@rockpool/client-core/window';
import type { ComputerBackup } from './bundles/backup.ts';
import type { Folder } from './folder.ts';
import type { BackupFit } from './folder-rows.ts';
import type { OfferedFolder, SharedFolders } from './shared-folders.ts';

/** Returns undefined unless the pool's backup keeps the folder. */
export function backupOf(folders: SharedFolders, folder: Folder): ComputerBackup | undefined {
  const backup = folders.bundlesOf(folder)?.backup;
  return backup?.isOn && isInBackup(folders, folder.settings) ? backup : undefined;
}

export function isInBackup(
  folders: SharedFolders,
  { id, pool }: Pick<OfferedFolder, 'id' | 'pool'>,
): boolean {
  const mail = folders.mailOf(pool);
  return mail?.records.isBackedUp(id) === true && hasBackup(mail);
}

/** Returns false if the backup is off, and also if an owner has paused the backup or the operator has ended it. */
function hasBackup({ backup, openPool }: FolderMail): boolean {
  return backup.isOn && !['paused', 'absent'].includes(openPool.view().backup?.error ?? '');
}

/**
 * Returns how far this device has read the folder's changes from the backup, or undefined if the backup does not keep
 * the folder.
 */
export function readingOf(folders: SharedFolders, folder: Folder) {
  if (!isInBackup(folders, folder.settings)) return undefined;
  const state = backupOf(folders, folder)?.state();
  return state?.error === 'unreachable' ? 'unreachable' : (state?.reading ?? 'coming');
}

/** Returns true if a new device would find in the backup everything that this device shares. */
export function isAllInBackup(folders: SharedFolders, folder: Folder): boolean {
  return readingOf(folders, folder) === 'done' && backupOf(folders, folder)?.lacked()?.size === 0;
}

/**
 * [FOLD-23] Returns whether this person may choose if the backup keeps the folder. `asked` means that this person has
 * shared the folder and nobody has chosen yet.
 */
export function backupChoiceOf(
  folders: SharedFolders,
  folder: Folder,
): LocalFolderStatus['backupChoice'] {
  const { settings, context } = folder;
  const mail = folders.mailOf(settings.pool);
  if (!mail || !hasBackup(mail) || !mail.records.mayWrite || !context.mayWrite()) return undefined;
  const { records, backup, openPool } = mail;
  if (!records.mayBackUp(settings.id)) return 'notTheirs';
  const mayEnd = records.mayEnd(settings.id, settings.definition);
  if (records.backupOf(settings.id) && !mayEnd) return undefined;
  // The choice counts as open only once the backup is read, because the answer may be in records that have not arrived
  // yet.
  const isOpen =
    backup.isRead && !folder.isBeingShared && records.backupOf(settings.id) === undefined;
  return isOpen && mayEnd && records.sharerOf(settings.id) === openPool.userId ? 'asked' : 'theirs';
}

/** Returns undefined if the servers do not report their free space. */
export async function backupFit(
  folders: SharedFolders,
  pool: string,
  bytes: number,
): Promise<BackupFit | undefined> {
  const spaceBytes = await folders.mailOf(pool)?.backup.freeBytes();
  return spaceBytes === undefined ? undefined : { bytes, roomBytes: spaceBytes };
}
