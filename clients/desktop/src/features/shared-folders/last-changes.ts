// Sends the last changes of all shared folders before the agent stops, and finds out what stays behind.

import { setTimeout as sleep } from 'node:timers/promises';
import { backupOf } from './backup-facts.ts';
import type { Folder } from './folder.ts';
import { STOPPED, stateOf } from './folder-facts.ts';
import { LAST_CHANGES } from './limits.ts';
import type { SharedFolders } from './shared-folders.ts';
import { onlyHere, unsentOf } from './unsent.ts';

/** Resolves once nothing is on its way any more, or after `maxMs`, to the folders with changes that would stay behind. */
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
    // The watcher also needs this moment to report the last save.
    await sleep(LAST_CHANGES.pollMs);
    if (!running().some((it) => isSending(folders, it))) break;
  }
  return withStayingChanges(folders);
}

/** What waits for a pause goes now. */
export function hurry(folders: SharedFolders): void {
  for (const folder of folders.joined.values()) folders.bundlesOf(folder)?.hurry();
}

/** A folder that has stopped does not look at its disk, so it may have such changes. */
export function withStayingChanges(folders: SharedFolders): readonly Folder[] {
  return writing(folders).filter((folder) => {
    if (STOPPED.includes(stateOf(folders, folder)) || isReading(folder)) return true;
    const unsent = unsentOf(folders, folder);
    if (unsent.some(({ reason, isForBackup }) => reason === undefined && !isForBackup)) return true;
    // What another computer has, that one can bring to the backup.
    return unsent.length > 0 && onlyHere(folders, folder).length > 0;
  });
}

function writing(folders: SharedFolders): readonly Folder[] {
  return [...folders.joined.values()].filter((it) => it.hasPool && it.context.mayWrite());
}

/** A turn may be reading files. While it only fetches, the person need not wait. */
function isReading({ isStarting, isBusy, scanner, puller }: Folder): boolean {
  return isStarting || scanner.isBusy || (isBusy && !puller.isBusy);
}

function isSending(folders: SharedFolders, folder: Folder): boolean {
  if (isReading(folder) || folders.bundlesOf(folder)?.isBusy) return true;
  return unsentOf(folders, folder).some(({ reason }) => reason === undefined);
}
