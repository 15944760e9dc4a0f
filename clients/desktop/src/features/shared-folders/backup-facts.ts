// What the pool's backup means for a shared folder.

import type { FolderMail } from '@rockpool/client-core/folders';
import type { FolderHere } from '@rockpool/client-core/window';
import type { ComputerBackup } from './bundles/backup.ts';
import type { Folder } from './folder.ts';
import type { BackupFit } from './folder-rows.ts';
import type { OfferedFolder, SharedFolders } from './shared-folders.ts';

/** Undefined unless the backup keeps the folder. */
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

/** False also if an owner has paused the backup, or the operator has ended it. */
function hasBackup({ backup, openPool }: FolderMail): boolean {
  return backup.isOn && !['paused', 'absent'].includes(openPool.view().backup?.error ?? '');
}

/** Whether this device has all changes of the backup. Undefined unless that keeps the folder. */
export function readingOf(folders: SharedFolders, folder: Folder) {
  if (!isInBackup(folders, folder.settings)) return undefined;
  const state = backupOf(folders, folder)?.state();
  return state?.error === 'unreachable' ? 'unreachable' : (state?.reading ?? 'coming');
}

/** Whether an empty device would find all that this one shares. */
export function isAllInBackup(folders: SharedFolders, folder: Folder): boolean {
  return readingOf(folders, folder) === 'done' && backupOf(folders, folder)?.lacked()?.size === 0;
}

/** [FOLD-23] What this person may say about the backup. `asked`: they have shared the folder, and nobody has chosen yet. */
export function backupChoiceOf(folders: SharedFolders, folder: Folder): FolderHere['backupChoice'] {
  const { settings, context } = folder;
  const mail = folders.mailOf(settings.pool);
  if (!mail || !hasBackup(mail) || !mail.records.mayWrite || !context.mayWrite()) return undefined;
  const { records, backup, openPool } = mail;
  if (!records.mayBackUp(settings.id)) return 'notTheirs';
  const mayEnd = records.mayEnd(settings.id, settings.definition);
  if (records.backupOf(settings.id) && !mayEnd) return undefined;
  // The answer may be among the records that are still to come.
  const isOpen =
    backup.isRead && !folder.isBeingShared && records.backupOf(settings.id) === undefined;
  return isOpen && mayEnd && records.sharerOf(settings.id) === openPool.userId ? 'asked' : 'theirs';
}

/** Undefined if the servers do not tell their room. */
export async function backupFit(
  folders: SharedFolders,
  pool: string,
  bytes: number,
): Promise<BackupFit | undefined> {
  const spaceBytes = await folders.mailOf(pool)?.backup.freeBytes();
  return spaceBytes === undefined ? undefined : { bytes, roomBytes: spaceBytes };
}
