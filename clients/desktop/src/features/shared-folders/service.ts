// Runs the agent's shared folders. The folders talk to other devices through a topic that the engine opens in each
// pool.

import { type ClientView, Log, type Rockpool } from '@rockpool/client-core';
import type { PoolWarning } from '../../agent/pool-warnings.ts';
import type { Services } from '../../agent/request.ts';
import type { AgentDeps } from '../../agent/running-features.ts';
import { rowsFor } from './folder-actions.ts';
import { errorsOf, type FolderError } from './folder-errors.ts';
import { standingOf } from './folder-facts.ts';
import type { FolderRequest } from './folder-request.ts';
import type { FolderRow, OverallFolderState } from './folder-rows.ts';
import { allFolderWarnings, unsentAtStopWarning } from './folder-warnings.ts';
import { KeptFolders } from './kept-folders.ts';
import { sendLastChanges } from './last-changes.ts';
import { SharedFolders } from './shared-folders.ts';

declare module '../../agent/request.ts' {
  interface Services {
    readonly sharedFolders: SharedFolders;
    folderStates(): readonly { readonly id: string; readonly state: OverallFolderState }[];
    folderErrors(): readonly FolderError[];
    /** Sends pending changes for at most a few seconds. Resolves to a warning for each folder that still has unsent changes. */
    sendLastChanges(rockpool: Rockpool): Promise<readonly PoolWarning[]>;
    /** This function is a service, because commands load requests.ts and should not load all the code behind the function. */
    folderRows(
      rockpool: Rockpool,
      request: FolderRequest,
      gone: AbortSignal,
    ): Promise<readonly FolderRow[]>;
  }
}

export async function beforeEngine({
  platform,
  dataDirectory,
  checkWarnings,
  alwaysOn,
}: AgentDeps) {
  const { store, transferLimits } = platform;
  const log = new Log(platform.log, 'folders');
  const kept = alwaysOn && new KeptFolders(dataDirectory, alwaysOn.diskLimitBytes, log);
  const folders = await SharedFolders.load({
    store,
    dataDirectory,
    ...(transferLimits && { transferLimits }),
    ...(kept && { keptDirectory: kept.directory, openTree: kept.openTree }),
  });
  kept?.start(folders);
  folders.onChanged = checkWarnings;
  const folderRows: Services['folderRows'] = (rockpool, request, gone) =>
    rowsFor({ rockpool, folders }, request, gone);
  const folderStates = () =>
    Array.from(folders.joined, ([id, folder]) => ({
      id,
      state: standingOf(folders, folder).overall,
    }));
  const sendLast: Services['sendLastChanges'] = async (rockpool) =>
    (await sendLastChanges(folders)).map((it) => unsentAtStopWarning(rockpool.view(), folders, it));
  return {
    ports: { topics: folders.topics, onFolderMail: folders.onFolderMail },
    diskBytes: () => kept?.bytes ?? 0,
    provides: {
      folderRows,
      folderStates,
      sharedFolders: folders,
      sendLastChanges: sendLast,
      folderErrors: () => errorsOf(folders),
    },
    warnings: (view: ClientView) => allFolderWarnings(view, folders),
    beforeStop: sendLast,
    async stop() {
      await kept?.stop();
      await folders.close();
    },
  };
}
