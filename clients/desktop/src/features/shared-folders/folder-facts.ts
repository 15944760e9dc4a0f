// Derives the state and the status rows of shared folders, which the commands show.

import type { ClientView, PoolView } from '@rockpool/client-core';
import { isWithin } from '@rockpool/client-core/folder-paths';
import { isConflictCopy, isSameContent } from '@rockpool/client-core/folders';
import { toHex } from '@rockpool/protocol';
import { backupChoiceOf, backupOf, isAllInBackup, isInBackup, readingOf } from './backup-facts.ts';
import type { Folder } from './folder.ts';
import type {
  FolderCounts,
  FolderDevice,
  FolderRow,
  FolderState,
  SharedFolder,
  SomePaths,
} from './folder-rows.ts';
import { isOnDemand, isWanted } from './folder-settings.ts';
import { NAMED_FILES_MAX } from './limits.ts';
import type { OfferedFolder, SharedFolders } from './shared-folders.ts';
import { unsentOf } from './unsent.ts';

/**
 * For this long, the status offers to undo file losses that were sent before a pause. A later undo would revert too
 * much other work.
 */
const TOLD_SHOWN_MS = 3_600_000;

export const STOPPED: readonly FolderState[] = [
  'missing',
  'emptied',
  'setBack',
  'paused',
  'noPool',
  'failed',
];
const AT_REST: readonly FolderState[] = ['upToDate', 'waiting', 'alone'];

export type FolderStateSummary = Required<Pick<SharedFolder, 'state' | 'overall'>> &
  Pick<SharedFolder, 'unsent'>;

export function poolWith({ pools, ownPool }: ClientView, id: string): PoolView | undefined {
  return ownPool?.id === id ? ownPool : pools.find((pool) => pool.id === id);
}

export function offeredRow(view: ClientView, { id, pool, definition, devices }: OfferedFolder) {
  const found = poolWith(view, pool);
  const writers = definition.writers?.map(toHex).map((user) => {
    return { id: user, name: found?.members.find((it) => it.userId === user)?.name ?? '' };
  });
  return {
    ...{ event: 'folder', id, name: definition.name, state: 'offered', devices: devices.length },
    pool: {
      id: pool,
      name: found !== undefined && found === view.ownPool ? 'My devices' : (found?.name ?? ''),
    },
    ...(writers && { writers }),
    ...(definition.gitignore && { obeysGitignore: true }),
  } as const satisfies FolderRow;
}

export function joinedRow(
  view: ClientView,
  folders: SharedFolders,
  folder: Folder,
): Extract<FolderRow, { event: 'folder' }> {
  const { settings, failure, context } = folder;
  const devices = folders.offered().find(({ id }) => id === settings.id)?.devices ?? [];
  return {
    ...offeredRow(view, { ...settings, devices }),
    ...standingOf(folders, folder),
    path: settings.root,
    isReadOnly: !context.mayWrite(),
    isOnDemand: isOnDemand(settings),
    binBytes: settings.binBytes,
    hasSecondCopy: hasSecondCopy(folders, folder),
    ...(failure !== undefined && folder.halt === undefined && { failure }),
    ...(folders.hasNewerChanges(folder) && { needsUpdate: true }),
    ...(needsWriter(folders, folder) && { needsWriter: true }),
    ...(needsSender(folders, folder) && { needsSender: true }),
    ...(isKept(folders, folder) && { isKept: true }),
    ...loosenedOf(folder),
    ...(isInBackup(folders, settings) && { isBackedUp: true }),
    ...(backupChoiceOf(folders, folder) === 'asked' && { needsBackupChoice: true }),
  };
}

export function firstPaths(paths: readonly string[]): SomePaths {
  return { count: paths.length, first: paths.toSorted().slice(0, NAMED_FILES_MAX) };
}

export function loosenedOf({ context: { gitignores } }: Folder): Pick<SharedFolder, 'loosened'> {
  if (!gitignores?.loosened.length) return {};
  const [files, withheld] = [firstPaths(gitignores.loosened), firstPaths(gitignores.withheld)];
  return { loosened: { files, withheld } };
}

/**
 * Returns the `overall` state that the window, the tray and the commands show. `state` ignores unsent changes, because
 * programs expect that.
 */
export function standingOf(folders: SharedFolders, folder: Folder): FolderStateSummary {
  const [state, own] = [stateOf(folders, folder), stateWithoutBackup(folders, folder)];
  const [unsent] = STOPPED.includes(state) ? [] : unsentOf(folders, folder);
  const reading = readingOf(folders, folder);
  const rests = AT_REST.includes(own) && reading !== 'coming' && reading !== 'missing';
  if (!rests) return { state, overall: state, ...(unsent && { unsent }) };
  if (!unsent) return { state, overall: reading === 'unreachable' ? 'unchecked' : state };
  const stuck = unsent.isForBackup ? 'notBackedUp' : 'unsent';
  return { state, overall: unsent.reason === undefined ? 'sending' : stuck, unsent };
}

export function stateOf(folders: SharedFolders, folder: Folder): FolderState {
  const state = stateWithoutBackup(folders, folder);
  const reading = STOPPED.includes(state) ? undefined : readingOf(folders, folder);
  if (reading === 'coming') return 'working';
  if (reading === undefined || !AT_REST.includes(state)) return state;
  if (reading === 'missing') return 'incomplete';
  if (reading === 'unreachable') return state === 'alone' ? state : 'incomplete';
  const isSaved = state === 'alone' && backupOf(folders, folder)?.state()?.files === 0;
  return isSaved ? 'upToDate' : state;
}

function stateWithoutBackup(folders: SharedFolders, folder: Folder): FolderState {
  const { halt, failure, settings, puller, scanner } = folder;
  if (!folder.hasPool) return 'noPool';
  if (settings.isPaused) return 'paused';
  if (halt !== undefined && halt !== 'paused') return halt;
  if (failure !== undefined && failure !== 'changing') return 'failed';
  if (settings.isEmptied) return 'emptied';
  const others = folders.followings(folder);
  const isInterrupted = failure !== undefined || halt !== undefined;
  if (isInterrupted || folder.isBusy || others.some((it) => !it.hasCaughtUp)) return 'working';
  const bundles = awaitedBundles(folders, folder);
  if (bundles === 'coming' || isMailUnread(folders, folder)) return 'working';
  if (bundles || folders.hasNewerChanges(folder) || needsWriter(folders, folder))
    return 'incomplete';
  if (puller.problems.size + scanner.problems.size > 0) return 'incomplete';
  if (others.length === 0) return 'alone';
  return others.some((it) => it.progress?.isBehind !== 0) ? 'waiting' : 'upToDate';
}

function isMailUnread(folders: SharedFolders, { settings }: Folder): boolean {
  const mail = folders.mailOf(settings.pool);
  return mail !== undefined && (!mail.bundles.isRead || mail.mailbox().isUnread);
}

/**
 * [FOLD-19] Returns undefined unless bundles have changes that this device lacks. `away` means that those bundles can
 * arrive only when their senders are online.
 */
function awaitedBundles(folders: SharedFolders, folder: Folder) {
  const awaited = folders.bundlesOf(folder)?.receiver.awaited() ?? [];
  if (awaited.length === 0 || folders.hasNewerChanges(folder)) return undefined;
  const mail = folders.mailOf(folder.settings.pool);
  return awaited.some((it) => mail?.bundles.canCome(it)) ? 'coming' : 'away';
}

export function needsSender(folders: SharedFolders, folder: Folder): boolean {
  return awaitedBundles(folders, folder) === 'away' || readingOf(folders, folder) === 'missing';
}

export function isKept(folders: SharedFolders, { settings }: Folder): boolean {
  return folders.mailOf(settings.pool)?.records.isKept(settings.id, settings.definition) === true;
}

export function needsWriter(folders: SharedFolders, folder: Folder): boolean {
  return folders.followings(folder).some((it) => it.hasRefused);
}

/** [FOLD-13] Only the backup and current reports of connected devices count, because an offline device may have lost its disk. */
export function hasSecondCopy(folders: SharedFolders, folder: Folder): boolean {
  const isAtRest = AT_REST.includes(stateWithoutBackup(folders, folder));
  const isElsewhere =
    folders.followings(folder).some((it) => it.progress?.files === 0) ||
    isAllInBackup(folders, folder);
  return isAtRest && isElsewhere && folder.context.ledger.counts.unshared === 0;
}

/** Returns the other devices that are connected, online or remembered, and that still have the folder. */
export function devicesOf(folders: SharedFolders, folder: Folder): readonly FolderDevice[] {
  const deps = folders.depsOf(folder);
  if (deps === undefined) return [];
  const followings = new Map(folders.followings(folder).map((it) => [it.device, it]));
  const records = new Map(folder.devices.all().map(([id, it]) => [deps.describe(id).id, it]));
  const online = folders.offered().find(({ id }) => id === folder.settings.id)?.devices ?? [];
  const hasLeft = (id: string) => deps.peers.has(id) && !followings.has(id) && !online.includes(id);
  const recorded = folders.mailOf(folder.settings.pool)?.records.computersOf(folder.settings.id);
  const computers = new Map(recorded?.map((it) => [it.device, it]));
  computers.delete(deps.self);
  const all = [...followings.keys(), ...online, ...records.keys(), ...computers.keys()];
  return [...new Set(all)].flatMap((id) => {
    const computer = computers.get(id);
    const isInMailbox = computer && folders.bundlesOf(folder)?.sender.hasUploadedAllFor(computer);
    const { name, person, isRemoved } = deps.describe(id);
    if (isRemoved || hasLeft(id) || deps.device(id) === undefined) return [];
    const [following, record] = [followings.get(id), records.get(id)];
    const { progress, isStopped } = following ?? {};
    const reported = record ? folder.devices.stillLacked(record) : undefined;
    // A connected device is shown as lacking nothing only if it has reported that itself.
    const lacks = progress ?? (following && reported?.files === 0 ? undefined : reported);
    const nowMs = Math.floor(folder.context.clock.nowMs());
    const inStepMs = progress?.files === 0 ? nowMs : record?.inStepMs;
    return {
      ...{ id, ...(name !== undefined && { name }), person, isConnected: following !== undefined },
      ...(lacks && { lacks: { files: lacks.files, bytes: lacks.bytes } }),
      ...(inStepMs !== undefined && { inStepMs }),
      ...(isStopped && { isStopped: true as const }),
      ...(isInMailbox && !following && { isInMailbox: true as const }),
      ...(progress?.isOnDemand === 1 && { isOnDemand: true as const }),
    };
  });
}

/** Resuming does not undo the file losses that were sent before the pause, so this map keeps those losses for the status. */
const toldBeforePause = new WeakMap<Folder, FolderCounts['toldBefore']>();

export function trackToldBefore(folder: Folder): void {
  toldBeforePause.set(folder, toldBeforeOf(folder));
}

export function forgetToldBefore(folder: Folder): void {
  toldBeforePause.delete(folder);
}

export function toldBeforeOf(folder: Folder): FolderCounts['toldBefore'] {
  const { toldFiles: files, beganAtMs: sinceMs } = folder.scanner.losses;
  if (folder.settings.isEmptied && files > 0) return { files, sinceMs };
  const noted = toldBeforePause.get(folder);
  return noted && folder.context.clock.nowMs() - noted.sinceMs < TOLD_SHOWN_MS ? noted : undefined;
}

export function countsOf(folder: Folder): FolderCounts {
  const { context, puller, scanner, settings } = folder;
  const { ledger, bin } = context;
  const [{ binLoss }, toldBefore] = [settings, toldBeforeOf(folder)];
  const counts = {
    ...{ ...ledger.counts, neededFiles: 0, neededBytes: 0 },
    heldBack: scanner.losses.files().length,
    ...(toldBefore && { toldBefore }),
    binUsedBytes: bin.bytes,
    ...(binLoss && { binLoss }),
  };
  const { isBusy } = puller;
  for (const path of ledger.lackedPaths()) {
    // Unwanted paths are skipped, because planning reads the index, and a computer may exclude most of a large folder.
    if (!(isBusy || isWanted(settings, path) || ledger.held(path))) continue;
    const plan = puller.plan(path);
    if (!('target' in plan) || plan.action === 'adopt' || plan.target.kind !== 'file') continue;
    counts.neededFiles++;
    counts.neededBytes += plan.target.size;
  }
  return counts;
}

export function problemsOf({ scanner, puller }: Folder, top = '') {
  return [...new Map([...puller.problems, ...scanner.problems])]
    .filter(([path]) => isWithin(path, top))
    .map(([path, reason]) => ({ event: 'problem', path, reason }) as const);
}

export function conflictsOf({ context: { ledger } }: Folder) {
  const all = ledger.counts.conflicts === 0 ? [] : Array.from(ledger.allHeld(), ([path]) => path);
  const copies = all.filter(isConflictCopy);
  return copies.sort().map((path) => ({ event: 'conflict', path }) as const);
}

export function unsharedOf({ context: { ledger } }: Folder) {
  const all = ledger.counts.unshared === 0 ? [] : [...ledger.allHeld()];
  const paths = all.flatMap(([path, { isUnshared }]) => (isUnshared ? path : []));
  return paths.sort().map((path) => ({ event: 'unshared', path }) as const);
}

/** Returns the paths in the index, whether or not their content is on this device. */
export function pathsOf({ context: { ledger } }: Folder, top: string) {
  const paths = [...ledger.index.paths(top)];
  return paths.sort().flatMap((path) => {
    const [target, held] = [ledger.index.target(path), ledger.held(path)];
    if (target === undefined || target.kind === 'deleted') return [];
    const isHere = held !== undefined && isSameContent(held, target);
    return [{ event: 'path', path, kind: target.kind, size: target.size, isHere } as const];
  });
}

export function statusOf(view: ClientView, folders: SharedFolders, folder: Folder): FolderRow[] {
  return [
    joinedRow(view, folders, folder),
    { event: 'counts', ...countsOf(folder) },
    ...problemsOf(folder),
    ...conflictsOf(folder),
    ...unsharedOf(folder),
    ...devicesOf(folders, folder).map((it) => ({ event: 'device', ...it }) as const),
  ];
}
