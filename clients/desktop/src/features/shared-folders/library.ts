// Implements the library's `agent.folders` calls as requests to the agent.

import { resolve } from 'node:path';
import { AGENT } from '../../agent/agent-requests.ts';
import type { Given } from '../../agent/control-client.ts';
import type { Choice } from '../../library/api.ts';
import { typed } from '../../library/choices.ts';
import type { Connections } from '../../library/connections.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import type { FolderStatus, Folders, JoinFolderOptions, ShareFolderOptions } from './api.ts';
import type { FolderRequest } from './folder-request.ts';
import { type FolderRow, rowsOf } from './folder-rows.ts';
import { askAboutFolders, countExistingFiles, pathInFolder } from './requests.ts';

type Fields = Given<Omit<FolderRequest, 'action'>>;

export const library = (connections: Connections) => ({ folders: foldersOn(connections) });

function foldersOn(connections: Connections): Folders {
  const ask = (
    action: FolderRequest['action'],
    folder: Choice,
    more: Fields = {},
    signal?: AbortSignal,
  ) =>
    connections.use((agent) => {
      return askAboutFolders(agent, { action, folder: typed(folder), ...more });
    }, signal);
  const at = (path: string | undefined) => ({ path: pathInFolder(path) });
  return {
    list: async () =>
      fieldsOf(await connections.use((it) => askAboutFolders(it, { action: 'list' })), 'folder'),
    share: (directory, options) => share(connections, directory, options),
    join: (folder, directory, options) => join(connections, folder, directory, options),
    status: async (folder) => statusOf(await ask('status', folder)),
    paths: async (folder, path) => fieldsOf(await ask('paths', folder, at(path)), 'path'),
    wait: async (folder, { signal } = {}) => statusOf(await ask('wait', folder, {}, signal)),
    get: async (folder, path, { signal } = {}) =>
      statusOf(await ask('get', folder, { ...at(path), wait: true }, signal)),
    free: async (folder, path) => first(fieldsOf(await ask('free', folder, at(path)), 'freed')),
    changes: async (folder, path, { since } = {}) =>
      fieldsOf(await ask('changes', folder, { ...at(path), timeMs: since?.getTime() }), 'change'),
    versions: async (folder, path) => fieldsOf(await ask('versions', folder, at(path)), 'version'),
    restore: async (folder, path, { version, asOf, dryRun: isDryRun } = {}) => {
      const rows = await ask('restore', folder, {
        ...at(path),
        version,
        timeMs: asOf?.getTime(),
        isDryRun,
      });
      const fromBin = rowsOf(rows, 'restored').map(({ path, size, hasLater }) => {
        return { path, action: 'restored', size, ...(hasLater && { hasLater }) } as const;
      });
      return [...fromBin, ...fieldsOf(rows, 'rewound')];
    },
    giveUp: async (folder, path) => fieldsOf(await ask('giveUp', folder, at(path)), 'rewound'),
    pause: async (folder) => statusOf(await ask('pause', folder)),
    resume: async (folder, how) =>
      statusOf(
        await ask(how ? 'resume' : 'unpause', folder, { how: how === 'send' ? 'delete' : how }),
      ),
    scan: async (folder) => statusOf(await ask('scan', folder)),
    confirm: async (folder) => statusOf(await ask('confirm', folder)),
    move: async (folder, directory) =>
      statusOf(await ask('move', folder, { path: resolve(directory) })),
    set: async (folder, { binBytes, backup: isBackedUp }) =>
      statusOf(await ask('set', folder, { binBytes, isBackedUp })),
    leave: async (folder) => void (await ask('leave', folder)),
    end: async (folder) => void (await ask('end', folder)),
    bringBack: async (folder) => void (await ask('bringBack', folder)),
  };
}

function share(connections: Connections, directory: string, options: ShareFolderOptions = {}) {
  return connections.use(async (agent) => {
    const { pool: choice, name, binBytes, backup: isBackedUp, gitignore: obeysGitignore } = options;
    const pool =
      choice === undefined
        ? await agent.request(AGENT.ownPool, {})
        : (await agent.request(AGENT.pool, { choice: typed(choice) })).id;
    const more = {
      name,
      binBytes,
      isBackedUp,
      obeysGitignore,
      writers: options.writers?.map(typed),
    };
    const rows = await askAboutFolders(agent, {
      action: 'share',
      path: resolve(directory),
      pool,
      ...more,
    });
    return first(fieldsOf(rows, 'folder'));
  });
}

function join(
  connections: Connections,
  folder: Choice,
  directory: string,
  options: JoinFolderOptions = {},
) {
  return connections.use(async (agent) => {
    const { readOnly: isReadOnly, onDemand: isOnDemand, binBytes, shareExisting } = options;
    const path = resolve(directory);
    if (!isReadOnly && !shareExisting && (await countExistingFiles(path)) > 0) {
      throw new AgentError('SHARED_FOLDER_NOT_EMPTY', path);
    }
    const more = { isReadOnly, isOnDemand, binBytes };
    const rows = await askAboutFolders(agent, {
      action: 'join',
      folder: typed(folder),
      path,
      ...more,
    });
    return first(fieldsOf(rows, 'folder'));
  });
}

function fieldsOf<E extends FolderRow['event']>(rows: readonly FolderRow[], event: E) {
  type Rest = Omit<Extract<FolderRow, { event: E }>, 'event'>;
  return rowsOf(rows, event).map(({ event: _, ...fields }) => fields as Rest);
}

function first<T>([row]: readonly T[]): T {
  if (row === undefined) throw new AgentError('AGENT_VERSION');
  return row;
}

function statusOf(rows: readonly FolderRow[]): FolderStatus {
  return {
    folder: first(fieldsOf(rows, 'folder')),
    counts: first(fieldsOf(rows, 'counts')),
    problems: fieldsOf(rows, 'problem'),
    conflicts: rowsOf(rows, 'conflict').map(({ path }) => path),
    unshared: rowsOf(rows, 'unshared').map(({ path }) => path),
    devices: fieldsOf(rows, 'device'),
  };
}
