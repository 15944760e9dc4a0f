// Handles the requests about a shared folder that must wait for other devices.

import { setTimeout as sleep } from 'node:timers/promises';
import { isWithin } from '@rockpool/client-core/folder-paths';
import { shortId } from '../../agent/choose.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { backupOf, isAllInBackup, readingOf } from './backup-facts.ts';
import type { Folder } from './folder.ts';
import { PAUSE_ADVICE, reasonInWords } from './folder-advice.ts';
import { hasSecondCopy, needsWriter, problemsOf, STOPPED, stateOf } from './folder-facts.ts';
import { withWanted } from './folder-settings.ts';
import type { Following } from './following.ts';
import { free } from './free.ts';
import { WANTED_PATHS_MAX } from './limits.ts';
import type { SharedFolders } from './shared-folders.ts';

const POLL_MS = 50;
/** A request waits at most this long for the other devices to report their progress. */
const REPORT_WAIT_MS = 2_000;
const TELLING_WAIT_MS = 5_000;
const CONFIRMATION_WAIT_MS = 120_000;
/** These problems go away without any action by the person. */
const TRANSIENT_PROBLEMS = ['unavailable', 'changing', 'inUse'];

export interface FolderTask {
  readonly folders: SharedFolders;
  readonly folder: Folder;
  /** The signal aborts when nobody is waiting for the answer any more. */
  readonly gone: AbortSignal;
}

export function isRunning({ folders, folder }: FolderTask): boolean {
  return !STOPPED.includes(stateOf(folders, folder));
}

export function requireRunning({ folders, folder }: FolderTask): void {
  const [state, { root }] = [stateOf(folders, folder), folder.settings];
  if (state === 'paused') throw new AgentError('SHARED_FOLDER_PAUSED', root);
  if (!STOPPED.includes(state)) return;
  const advice = PAUSE_ADVICE[state]?.(shortId(folder.settings.id));
  throw new AgentError(
    'SHARED_FOLDER_UNUSABLE',
    advice ?? `${root}: ${reasonInWords(folder.failure ?? state)}`,
  );
}

/** Waits until `holds` returns true. Returns false if `maxMs` passes first. */
async function until(task: FolderTask, holds: () => boolean, maxMs = Infinity): Promise<boolean> {
  const endMs = performance.now() + maxMs;
  do {
    await sleep(POLL_MS, undefined, { signal: task.gone });
    requireRunning(task);
    if (holds()) return true;
  } while (performance.now() < endMs);
  return false;
}

function exists({ context }: Folder, path: string): boolean {
  return path === '' || (context.ledger.index.target(path)?.kind ?? 'deleted') !== 'deleted';
}

async function setWanted(folder: Folder, top: string, isIn: boolean): Promise<void> {
  const lists = withWanted(folder.settings, top, isIn);
  if (lists.wanted.length + lists.freed.length > WANTED_PATHS_MAX) {
    throw new AgentError('SHARED_FOLDERS_TOO_MANY');
  }
  const { wanted, freed = [] } = folder.settings;
  const isSame = JSON.stringify([wanted, freed]) === JSON.stringify([lists.wanted, lists.freed]);
  if (isSame) folder.puller.retry();
  else await folder.change(lists);
}

export async function want({ folders, folder, gone }: FolderTask, path: string): Promise<void> {
  const { ledger, stop } = folder.context;
  while (!exists(folder, path)) {
    const others = folders.followings(folder);
    const reading = readingOf(folders, folder);
    const isAwaited = reading ? reading !== 'done' : ledger.index.size === 0;
    const mayCome =
      (others.length === 0 && isAwaited) ||
      reading === 'coming' ||
      others.some((it) => !it.hasCaughtUp || it.hasRefused);
    if (!mayCome) throw new AgentError('SHARED_PATH_UNKNOWN', path);
    await sleep(POLL_MS, undefined, { signal: AbortSignal.any([gone, stop]) });
  }
  await setWanted(folder, path, true);
}

/**
 * Waits until the files below `top` are on this device. If no device is connected and the backup does not have the
 * folder, the function first waits for another device.
 */
export async function waitUntilHere(task: FolderTask, top: string): Promise<void> {
  const { folders, folder } = task;
  await until(task, () => {
    if (folders.hasNewerChanges(folder)) {
      throw new AgentError('SHARED_FOLDER_NEWER', folder.settings.root);
    }
    const others = folders.followings(folder);
    const reading = readingOf(folders, folder);
    const hasSource = reading === 'done' || (others.length > 0 && reading !== 'coming');
    const hasIndex = hasSource && others.every((it) => it.hasCaughtUp);
    if (!hasIndex || needsWriter(folders, folder) || folder.puller.isBusyWith(top)) return false;
    const problems = [...folder.puller.problems].filter(([path]) => isWithin(path, top));
    failIfLasting(folder, problems);
    return problems.length === 0;
  });
  const hasReports = () => !['working', 'waiting'].includes(stateOf(folders, folder));
  if (!hasReports()) await until(task, hasReports, REPORT_WAIT_MS);
}

function failIfLasting(folder: Folder, problems: readonly (readonly [string, string])[]): void {
  const lasting = problems.find(([, reason]) => !TRANSIENT_PROBLEMS.includes(reason));
  // A problem is not final while the folder is busy, because a path can be blocked by a file that has not been scanned
  // yet.
  if (lasting === undefined || folder.isBusy) return;
  throw new AgentError('SHARED_PATH_FAILED', `${lasting[0]}: ${reasonInWords(lasting[1])}`);
}

/** Waits until the disk has been brought in line with the index, as far as that is possible. */
export async function waitUntilFollowed(task: FolderTask, top: string, maxMs?: number) {
  await until(task, () => !task.folder.puller.isBusyWith(top), maxMs);
}

export async function scan(task: FolderTask): Promise<void> {
  requireRunning(task);
  await task.folder.scanNow();
}

/** Makes sure that the index has the person's latest changes. A file that keeps changing causes only a brief delay. */
export async function scanAndPublish(task: FolderTask): Promise<void> {
  await scan(task);
  await until(task, () => !task.folder.scanner.isBusy, TELLING_WAIT_MS);
}

export async function waitForSecondCopy(task: FolderTask): Promise<void> {
  const { folders, folder } = task;
  await scan(task);
  // `freeBytes` is called to refresh the listing of the backup, which may be half an hour old. The listing stays old if
  // the backup does not answer.
  const mail = backupOf(folders, folder) && folders.mailOf(folder.settings.pool);
  await mail?.backup.freeBytes();
  const asked = new Set<Following>();
  await until(task, () => {
    const [{ root }, others] = [folder.settings, folders.followings(folder)];
    for (const following of others.filter((it) => !asked.has(it))) {
      asked.add(following);
      following.ask();
    }
    if (folders.hasNewerChanges(folder)) throw new AgentError('SHARED_FOLDER_NEWER', root);
    if (folder.isBusy) return false;
    const lasting = problemsOf(folder).find(({ reason }) => !TRANSIENT_PROBLEMS.includes(reason));
    if (lasting)
      throw new AgentError(
        'SHARED_FOLDER_ONLY_HERE',
        `${lasting.path}: ${reasonInWords(lasting.reason)}`,
      );
    if (folder.context.ledger.counts.unshared > 0) {
      throw new AgentError('SHARED_FOLDER_ONLY_HERE', 'this device only reads');
    }
    const isConfirmed =
      others.some((it) => it.isAnswered && it.progress?.files === 0) ||
      isAllInBackup(folders, folder);
    if (isConfirmed && hasSecondCopy(folders, folder)) return true;
    // The pause is ended only after the check, because ending the pause may start a pass of the folder, during which
    // the status would report no second copy.
    if (others.length === 0) backupOf(folders, folder)?.endPause();
    return false;
  });
}

/**
 * [FOLD-13] Frees files only if another device has all files and keeps all files. This device first reports that it no
 * longer keeps all files, so that two devices cannot each rely on the other.
 */
export async function freeFiles(task: FolderTask, top: string) {
  const { folders, folder } = task;
  requireRunning(task);
  if (!exists(folder, top)) throw new AgentError('SHARED_PATH_UNKNOWN', top);
  const { wanted, freed = [] } = folder.settings;
  await setWanted(folder, top, false);
  try {
    const asked = folders.followings(folder);
    for (const following of asked) following.ask();
    const keepsAll = ({ isAnswered, progress }: Following) =>
      isAnswered && progress?.files === 0 && progress.isOnDemand === 0;
    const isOver = (it: Following) => it.isAnswered || !folders.followings(folder).includes(it);
    const isSettled = () => asked.some(keepsAll) || asked.every(isOver);
    await until(task, isSettled, CONFIRMATION_WAIT_MS);
    return await folder.enqueue(() => {
      const isKept = folders.followings(folder).some((it) => asked.includes(it) && keepsAll(it));
      if (!isKept) throw new AgentError('SHARED_FOLDER_NO_KEEPER');
      return free(folder.context, top);
    });
  } catch (error) {
    await folder.change({ wanted, freed });
    throw error;
  }
}
