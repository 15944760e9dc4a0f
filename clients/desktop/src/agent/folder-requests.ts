// Handles the requests of `rockpool folders`.

import { randomBytes } from 'node:crypto';
import { stat as statOf } from 'node:fs/promises';
import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClientView, Rockpool } from '@rockpool/client-core';
import { encodeCbor } from '@rockpool/protocol';
import { readAnnouncedFolders } from '@rockpool/protocol/live';
import { AgentError } from '../agent-errors.ts';
import type { Caller } from '../control/control-server.ts';
import type { FolderRequest, FolderRow } from '../control/folder-messages.ts';
import { isWithin } from '../folder-index/paths.ts';
import type { Folder } from '../shared-folders/folder.ts';
import { BIN_BYTES, WANTED_PATHS_MAX } from '../shared-folders/limits.ts';
import { reasonOf } from '../shared-folders/problem.ts';
import { restore } from '../shared-folders/restore.ts';
import type { SharedFolders } from '../shared-folders/shared-folders.ts';
import { choose } from './choose.ts';
import {
  conflictsOf,
  countsOf,
  joinedRow,
  offeredRow,
  pathsOf,
  poolWith,
  problemsOf,
  stateOf,
} from './folder-facts.ts';

/** Well below the size of a message. */
const PAGE_BYTES = 128 * 1024;
const POLL_MS = 50;
/** Problems that end without the person. */
const PASSING = ['unavailable', 'changing'];

interface Context {
  readonly rockpool: Rockpool;
  readonly folders: SharedFolders;
}

/** The rows that a command has not fetched yet, last first. */
const unsent = new WeakMap<AbortSignal, FolderRow[]>();

export async function answerAboutFolders(
  context: Context,
  request: FolderRequest,
  { gone }: Caller,
): Promise<readonly FolderRow[]> {
  if (request.action !== 'page')
    unsent.set(gone, (await rowsFor(context, request, gone)).toReversed());
  const [rows, page]: [FolderRow[], FolderRow[]] = [unsent.get(gone) ?? [], []];
  for (let bytes = 0; bytes < PAGE_BYTES; ) {
    const row = rows.pop();
    if (row === undefined) break;
    page.push(row);
    bytes += Buffer.byteLength(JSON.stringify(row));
  }
  return page;
}

async function rowsFor(
  context: Context,
  request: FolderRequest,
  gone: AbortSignal,
): Promise<readonly FolderRow[]> {
  const { rockpool, folders } = context;
  const { action, folder: choice } = request;
  const rowOf = (folder: Folder) => joinedRow(rockpool.view(), folders, folder);
  const joined = [...folders.joined.values()];
  if (action === 'list') {
    const offered = folders.offered().filter(({ id }) => !folders.joined.has(id));
    return [...joined.map(rowOf), ...offered.map((it) => offeredRow(rockpool.view(), it))];
  }
  if (action === 'share' || action === 'join') return [rowOf(await join(context, request))];
  const statusOf = (it: Folder): FolderRow[] => [
    rowOf(it),
    { event: 'counts', ...countsOf(it) },
    ...problemsOf(it),
    ...conflictsOf(it),
  ];
  if (action === 'status' && choice === undefined) return joined.flatMap(statusOf);
  const named = joined.map((it) => ({ ...it.settings, ...it.settings.definition, it }));
  const folder = (named.find(({ root }) => root === choice) ?? choose(named, choice ?? '')).it;
  try {
    return (await act(folders, folder, request, gone)) ?? statusOf(folder);
  } catch (error) {
    if (error instanceof AgentError || gone.aborted) throw error;
    const reason = folder.parts.stop.aborted ? folder.failure : reasonOf(error);
    throw new AgentError(
      'SHARED_FOLDER_UNUSABLE',
      `${folder.settings.root}: ${reason ?? 'stopped'}`,
    );
  }
}

/** Undefined if the answer is the status. */
async function act(
  folders: SharedFolders,
  folder: Folder,
  { action, path = '', version, how = 'fetch', binBytes, wait }: FolderRequest,
  gone: AbortSignal,
): Promise<readonly FolderRow[] | undefined> {
  const { parts, settings } = folder;
  if (action === 'paths') return pathsOf(folder, path);
  if (action === 'versions') {
    const files = await folder.inTurn(() => parts.bin.list(path, parts.stop));
    return files.map((file) => ({ event: 'version', ...file }));
  }
  if (action === 'restore') {
    const files = await folder.inTurn(() => restore(parts, path, version));
    if (files.length === 0) throw new AgentError('SHARED_PATH_UNKNOWN', path);
    return files.map((file) => ({ event: 'restored', ...file }));
  }
  if (action === 'leave') {
    await folders.leave(folder);
    return [
      { event: 'left', id: settings.id, name: settings.definition.name, path: settings.root },
    ];
  }
  if (action === 'resume') await folder.resume(how);
  if (action === 'set' && binBytes !== undefined) await folder.change({ binBytes });
  if (action === 'get') await want(folders, folder, path, gone);
  if (action === 'get' && wait) await waitUntilHere(folders, folder, path, gone);
  return undefined;
}

async function join({ rockpool, folders }: Context, request: FolderRequest): Promise<Folder> {
  const { path: root = '', isReadOnly = false, binBytes = BIN_BYTES } = request;
  // `join` creates the directory. For `share`, a missing one is most likely a typing error.
  const stat = await statOf(root).catch(() => undefined);
  if (stat ? !stat.isDirectory() : request.action === 'share')
    throw new AgentError('SHARED_FOLDER_NO_DIRECTORY', root);
  const offered = folders.offered().map((it) => ({ ...it, name: it.definition.name }));
  const { pool, definition } =
    request.action === 'share'
      ? newFolder(rockpool.view(), request)
      : choose(offered, request.folder ?? '');
  const wanted = request.isOnDemand ? [] : [''];
  return folders.join({ pool, definition, root, isReadOnly, binBytes, wanted });
}

function newFolder(view: ClientView, { pool = '', path = '', name, writers }: FolderRequest) {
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
    ...(users && { writers: [...new Set(users)].map(({ id }) => Buffer.from(id, 'hex')) }),
  };
  if (!readAnnouncedFolders(encodeCbor([definition])).ok)
    throw new AgentError('SHARED_FOLDER_INVALID');
  return { pool, definition };
}

async function want(folders: SharedFolders, folder: Folder, path: string, gone: AbortSignal) {
  const { ledger, stop } = folder.parts;
  const isKnown = () => path === '' || (ledger.index.target(path)?.kind ?? 'deleted') !== 'deleted';
  while (!isKnown()) {
    const caughtUp = folders.caughtUp(folder);
    const isAwaited = caughtUp.length === 0 && ledger.index.size === 0;
    if (!isAwaited && !caughtUp.includes(false)) throw new AgentError('SHARED_PATH_UNKNOWN', path);
    await sleep(POLL_MS, undefined, { signal: AbortSignal.any([gone, stop]) });
  }
  const before = folder.settings.wanted;
  if (before.some((top) => isWithin(path, top))) return folder.puller.retry();
  const wanted = [...before.filter((it) => !isWithin(it, path)), path];
  if (wanted.length > WANTED_PATHS_MAX) throw new AgentError('SHARED_FOLDERS_TOO_MANY');
  await folder.change({ wanted });
}

/** Waits for another device if none is connected. */
async function waitUntilHere(
  folders: SharedFolders,
  folder: Folder,
  top: string,
  gone: AbortSignal,
) {
  for (;;) {
    await sleep(POLL_MS, undefined, { signal: gone });
    const state = stateOf(folders, folder);
    if (['missing', 'emptied', 'noPool', 'failed'].includes(state)) {
      throw new AgentError(
        'SHARED_FOLDER_UNUSABLE',
        `${folder.settings.root}: ${folder.failure ?? state}`,
      );
    }
    if (folders.hasNewerChanges(folder))
      throw new AgentError('SHARED_FOLDER_NEWER', folder.settings.root);
    const caughtUp = folders.caughtUp(folder);
    if (caughtUp.length === 0 || caughtUp.includes(false) || folder.puller.isBusyWith(top))
      continue;
    const problems = [...folder.puller.problems].filter(([path]) => isWithin(path, top));
    const lasting = problems.find(([, reason]) => !PASSING.includes(reason));
    // A path can be blocked by a file that is not scanned yet.
    if (lasting && !folder.isBusy) throw new AgentError('SHARED_PATH_FAILED', lasting.join(': '));
    if (problems.length === 0) return;
  }
}
