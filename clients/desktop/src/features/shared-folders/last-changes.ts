// Sends the last changes of all shared folders before the agent stops, and finds the folders whose changes remain
// unsent.

import { setTimeout as sleep } from 'node:timers/promises';
import { backupOf } from './backup-facts.ts';
import type { Folder } from './folder.ts';
import { STOPPED, stateOf } from './folder-facts.ts';
import { LAST_CHANGES } from './limits.ts';
import type { SharedFolders } from './shared-folders.ts';
import { onlyHere, unsentOf } from './unsent.ts';

/** Waits until nothing is being sent any more, or for at most `maxMs`. Resolves to the folders that still have unsent changes. */
export async function sendLastChanges(
  folders: SharedFolders,
  maxMs = LAST_CHANGES.waitMs,
): Promise<readonly Folder[]> {
  const endMs = performance.now() + maxMs;
  const running = () => writing(folders).filter((it) => !STOPPED.includes(stateOf(folders, it)));
  for (const { scanner, context } of running()) {
    const isQuick = context.ledger.counts.files <= LAST_CHANGES.scannedFilesMax;
    if (isQuick || !scanner.watcher.isComplete) scanner.suspect('');
  }
  for (const folder of running()) backupOf(folders, folder)?.hurry();
  while (running().length > 0 && performance.now() < endMs) {
    hurry(folders);
    // The sleep comes before the check, because the watcher needs a moment to report the last saved file.
    await sleep(LAST_CHANGES.pollMs);
    if (!running().some((it) => isSending(folders, it))) break;
  }
  return foldersWithUnsentChanges(folders);
}

/** Ends the pauses of all folders, so that delayed bundles are sent at once. */
export function hurry(folders: SharedFolders): void {
  for (const folder of folders.joined.values()) folders.bundlesOf(folder)?.hurry();
}

/**
 * Returns the folders that have, or may have, unsent changes. A stopped folder is included, because such a folder does
 * not scan its disk.
 */
export function foldersWithUnsentChanges(folders: SharedFolders): readonly Folder[] {
  return writing(folders).filter((folder) => {
    if (STOPPED.includes(stateOf(folders, folder)) || isReading(folder)) return true;
    const unsent = unsentOf(folders, folder);
    if (unsent.some(({ reason, isForBackup }) => reason === undefined && !isForBackup)) return true;
    // Changes that another computer has do not count, because that computer can upload them to the backup.
    return unsent.length > 0 && onlyHere(folders, folder).length > 0;
  });
}

function writing(folders: SharedFolders): readonly Folder[] {
  return [...folders.joined.values()].filter((it) => it.hasPool && it.context.mayWrite());
}

/**
 * Returns true if the folder may be reading changed files. A folder that is only downloading does not count, because
 * the person need not wait for downloads.
 */
function isReading({ isStarting, isBusy, scanner, puller }: Folder): boolean {
  return isStarting || scanner.isBusy || (isBusy && !puller.isBusy);
}

function isSending(folders: SharedFolders, folder: Folder): boolean {
  if (isReading(folder) || folders.bundlesOf(folder)?.isBusy) return true;
  return unsentOf(folders, folder).some(({ reason }) => reason === undefined);
}
