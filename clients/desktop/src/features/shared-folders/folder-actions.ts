// Handles the requests of `rockpool folders`.

import { randomBytes } from 'node:crypto';
import { stat as statOf } from 'node:fs/promises';
import { basename } from 'node:path';
import type { ClientView, Rockpool } from '@rockpool/client-core';
import { isWithin } from '@rockpool/client-core/folder-paths';
import { isWriter } from '@rockpool/client-core/folders';
import { encodeCbor } from '@rockpool/protocol';
import { readAnnouncedFolders } from '@rockpool/protocol/live';
import { choose } from '../../agent/choose.ts';
import { unwrap } from '../../agent/request.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { backupFit, isInBackup } from './backup-facts.ts';
import type { Folder } from './folder.ts';
import {
  firstPaths,
  hasSecondCopy,
  joinedRow,
  offeredRow,
  pathsOf,
  poolWith,
  statusOf,
  trackToldBefore,
} from './folder-facts.ts';
import { changesOf, giveUp, restoreFiles } from './folder-past.ts';
import type { FolderRequest } from './folder-request.ts';
import type { FolderRow } from './folder-rows.ts';
import {
  type FolderTask,
  freeFiles,
  scan,
  waitForSecondCopy,
  waitUntilHere,
  want,
} from './folder-waits.ts';
import { BIN_BYTES } from './limits.ts';
import { reasonOf } from './problem.ts';
import { countExistingFiles, measureDirectory, pathInFolder } from './requests.ts';
import type { OfferedFolder, SharedFolders } from './shared-folders.ts';

interface Context {
  readonly rockpool: Rockpool;
  readonly folders: SharedFolders;
}

const BACKUP_REFUSALS: Readonly<Record<string, string>> = {
  FOLDER_NEEDS_BACKUP: 'this pool has no backup',
  FOLDER_NOT_YOURS: 'only the person who started it or an owner can do that',
};

export async function rowsFor(
  context: Context,
  request: FolderRequest,
  gone: AbortSignal,
): Promise<readonly FolderRow[]> {
  const { rockpool, folders } = context;
  const { action, folder: choice } = request;
  const rowOf = (folder: Folder) => joinedRow(rockpool.view(), folders, folder);
  const joined = [...folders.joined.values()];
  if (action === 'list') return [...joined.map(rowOf), ...offers(context)];
  if (action === 'end') return end(context, choice ?? '');
  if (action === 'bringBack') return bringBack(context, choice ?? '');
  if (action === 'share') {
    const folder = await join(context, request);
    const { pool, root, definition } = folder.settings;
    const obeysGitignore = definition.gitignore === 1;
    const { bytes, leftOut } = await measureDirectory(root, () => gone.aborted, obeysGitignore);
    const isMeasured = isInBackup(folders, folder.settings);
    const fit = isMeasured ? await backupFit(folders, pool, bytes) : undefined;
    const ignored = leftOut.length > 0 && { ignored: firstPaths(leftOut) };
    return [{ ...rowOf(folder), ...(fit && { backupFit: fit }), ...ignored }];
  }
  if (action === 'join') return [rowOf(await join(context, request))];
  const statusRows = (it: Folder) => statusOf(rockpool.view(), folders, it);
  if (action === 'status' && choice === undefined) return joined.flatMap(statusRows);
  const named = joined.map((it) => ({ ...it.settings, ...it.settings.definition, it }));
  const folder = (named.find(({ root }) => root === choice) ?? choose(named, choice ?? '')).it;
  try {
    if (action === 'move') return statusRows(await move(folders, folder, request.path ?? ''));
    const task = { folders, folder, gone };
    if (action === 'resume' && request.how !== 'delete') trackToldBefore(folder);
    const inFolder = { ...request, path: inside(folder, request.path) };
    return (await act(task, inFolder)) ?? statusRows(folder);
  } catch (error) {
    if (error instanceof AgentError || gone.aborted) throw error;
    const reason = folder.context.stop.aborted ? folder.failure : reasonOf(error);
    throw new AgentError(
      'SHARED_FOLDER_UNUSABLE',
      `${folder.settings.root}: ${reason ?? 'stopped'}`,
    );
  }
}

/** Returns undefined if the request is to be answered with the folder's status. */
async function act(
  task: FolderTask,
  request: FolderRequest,
): Promise<readonly FolderRow[] | undefined> {
  const { folders, folder } = task;
  const { action, path = '', how = 'fetch', binBytes, timeMs = 0, wait } = request;
  const { context, settings } = folder;
  if (action === 'paths') return pathsOf(folder, path);
  if (action === 'versions') {
    const files = await folder.enqueue(() => context.bin.list(path, context.stop));
    return files.map(({ path, version, size }) => ({ event: 'version', path, version, size }));
  }
  if (action === 'changes') return changesOf(task, path, timeMs);
  if (action === 'restore') return restoreFiles(task, request);
  if (action === 'giveUp') return giveUp(task, path);
  if (action === 'free') return [{ event: 'freed', ...(await freeFiles(task, path)) }];
  if (action === 'leave') {
    const left = { id: settings.id, name: settings.definition.name, path: settings.root };
    const isCopied = hasSecondCopy(folders, folder);
    await folders.leave(folder);
    return [{ event: 'left', ...left, hasSecondCopy: isCopied }];
  }
  if (action === 'resume') await folder.resume(how);
  if (action === 'pause' || action === 'unpause')
    await folder.change({ isPaused: action === 'pause' });
  if (action === 'unpause' || action === 'resume') await folder.scanNow();
  if (action === 'set' && binBytes !== undefined)
    await folder.change({ binBytes, binLoss: undefined });
  if (action === 'set' && request.isKept !== undefined) await setKept(task, request.isKept);
  if (action === 'set' && request.isBackedUp !== undefined)
    await setBackedUp(folders, { ...settings, name: settings.root }, request.isBackedUp);
  if (action === 'confirm') await folder.enqueue(async () => context.gitignores?.confirm());
  if (action === 'scan' || action === 'confirm') await scan(task);
  if (action === 'wait') await waitForSecondCopy(task);
  if (action === 'get') await want(task, path);
  if (action === 'get' && wait) await waitUntilHere(task, path);
  return undefined;
}

function mailOfWriter({ folders, folder }: Omit<FolderTask, 'gone'>) {
  const { pool, root, definition } = folder.settings;
  const [mail, deps] = [folders.mailOf(pool), folders.depsOf(folder)];
  if (deps === undefined || !mail?.records.mayWrite)
    throw new AgentError('SHARED_FOLDER_UNUSABLE', `${root}: this pool keeps no copy of folders`);
  if (!isWriter(deps, definition, deps.self)) throw new AgentError('SHARED_FOLDER_READ_ONLY');
  return mail;
}

async function setKept(task: Omit<FolderTask, 'gone'>, isKept: boolean) {
  await mailOfWriter(task).records.setKept(task.folder.settings.id, isKept);
}

type Named = Pick<OfferedFolder, 'id' | 'pool'> & { readonly name: string };

async function setBackedUp(
  folders: SharedFolders,
  { id, pool, name }: Named,
  isOn: boolean,
): Promise<void> {
  const joined = folders.joined.get(id)?.settings.definition;
  const set = await folders.mailOf(pool)?.records.changeBackup(id, isOn, joined);
  if (set?.ok) return;
  if (set?.error.code === 'FOLDER_READ_ONLY') throw new AgentError('SHARED_FOLDER_READ_ONLY');
  const why = BACKUP_REFUSALS[set?.error.code ?? ''] ?? 'this pool keeps no copy of it';
  const isUnagreed = isOn && joined && set?.error.code === 'FOLDER_NOT_YOURS';
  throw new AgentError(
    'SHARED_FOLDER_UNUSABLE',
    `${name}: ${isUnagreed ? 'the person who shared it must agree to its backup' : why}`,
  );
}

/**
 * [FOLD-23] Ends a folder by turning off its backup. Only a folder without computers can be ended, because a computer
 * would carry on without the backup.
 */
async function end({ folders }: Context, choice: string): Promise<readonly FolderRow[]> {
  const joined = [...folders.joined.values()].map(({ settings }) => settings);
  const all = new Map([...joined, ...folders.offered()].map((it) => [it.id, it]));
  const chosen = choose(
    [...all.values()].map((it) => ({ ...it, ...it.definition })),
    choice,
  );
  const { id, pool, name } = chosen;
  if (folders.joined.has(id) || folders.mailOf(pool)?.records.computersOf(id).length)
    throw new AgentError('SHARED_FOLDER_UNUSABLE', `${name}: its computers must leave it first`);
  await setBackedUp(folders, chosen, false);
  return [];
}

async function bringBack(context: Context, choice: string): Promise<readonly FolderRow[]> {
  const { pools, ownPool } = context.rockpool.view();
  const ended = [...pools, ...(ownPool ? [ownPool] : [])].flatMap(({ id: pool }) =>
    (context.folders.mailOf(pool)?.records.ended() ?? []).map((it) => ({ ...it, pool })),
  );
  const chosen = choose(ended, choice);
  await setBackedUp(context.folders, chosen, true);
  return offers(context).filter(({ id }) => id === chosen.id);
}

function offers({ rockpool, folders }: Context) {
  const offered = folders.offered().filter(({ id }) => !folders.joined.has(id));
  return offered.map((it) => ({
    ...offeredRow(rockpool.view(), it),
    ...(isInBackup(folders, it) && { isBackedUp: true as const }),
  }));
}

/** Makes the path relative to the folder, in case the person has typed the full path on the disk. */
function inside({ settings, context }: Folder, path = ''): string {
  const root = pathInFolder(settings.root);
  const isOnDisk = isWithin(path, root) && context.ledger.index.target(path) === undefined;
  return isOnDisk ? pathInFolder(path.slice(root.length)) : path;
}

async function move(folders: SharedFolders, folder: Folder, to: string): Promise<Folder> {
  const moved = await folders.move(folder, to);
  await moved.scanNow();
  return moved;
}

/** Joins this device to a folder. Handles both `share`, which creates the folder, and `join`. */
export async function join(
  { rockpool, folders }: Context,
  request: FolderRequest,
): Promise<Folder> {
  const { path: root = '', isReadOnly = false, binBytes = BIN_BYTES } = request;
  // `join` creates a missing directory. For `share`, a missing directory is most likely a typing error.
  const stat = await statOf(root).catch(() => undefined);
  if (stat ? !stat.isDirectory() : request.action === 'share')
    throw new AgentError('SHARED_FOLDER_NO_DIRECTORY', root);
  const offered = folders.offered().map((it) => ({ ...it, name: it.definition.name }));
  const chosen = request.action === 'join' ? choose(offered, request.folder ?? '') : undefined;
  const { pool, definition } = chosen ?? newFolder(rockpool.view(), request);
  const mail = folders.mailOf(pool);
  const refusal = chosen ? undefined : mail?.records.refusalToStart();
  if (refusal) unwrap(refusal);
  // Joining with existing files is refused while no device or backup can supply the index, because old copies of the
  // folder's files would then count as the newest.
  const isInBackup = chosen && mail?.records.isBackedUp(chosen.id) && mail.backup.isReachable;
  const isBlind =
    chosen?.devices.length === 0 && !isInBackup && !isReadOnly && !folders.joined.has(chosen.id);
  if (isBlind && (await countExistingFiles(root)) > 0)
    throw new AgentError('SHARED_FOLDER_NOBODY_ON', root);
  const wanted = request.isOnDemand ? [] : [''];
  const isRecovering = request.action === 'join';
  const folder = await folders.join({
    ...{ pool, definition, root, isReadOnly, binBytes, wanted, isRecovering },
    ...(request.leftOut?.length && { freed: request.leftOut }),
  });
  if (request.action !== 'share') return folder;
  folder.isBeingShared = true;
  try {
    if (request.isKept) await setKept({ folders, folder }, true);
    if (mail?.backup.isOn && mail.records.mayWrite)
      await mail.records.setBackup(definition, request.isBackedUp ?? true);
  } finally {
    folder.isBeingShared = false;
  }
  return folder;
}

function newFolder(view: ClientView, request: FolderRequest) {
  const { pool = '', path = '', name, writers, obeysGitignore = true } = request;
  const found = poolWith(view, pool);
  if (found === undefined) throw new AgentError('POOL_UNKNOWN');
  const members = found.members.map((it) => ({ ...it, id: it.userId }));
  const users = writers && [
    ...members.filter(({ isMe }) => isMe),
    ...writers.map((it) => choose(members, it)),
  ];
  const definition = {
    name: (name ?? basename(path)).normalize('NFC'),
    nonce: randomBytes(16),
    starter: Buffer.from(view.me?.userId ?? '', 'hex'),
    ...(obeysGitignore && { gitignore: 1 as const }),
    ...(users && { writers: [...new Set(users)].map(({ id }) => Buffer.from(id, 'hex')) }),
  };
  if (!readAnnouncedFolders(encodeCbor([definition])).ok)
    throw new AgentError('SHARED_FOLDER_INVALID');
  return { pool, definition };
}
