// The requests about a shared folder's past.

import { AgentError } from '../agent-errors.ts';
import type { FolderRequest, FolderRow } from '../control/folder-messages.ts';
import { changesIn, type DatedBatch } from '../folder-index/past.ts';
import { isWithin } from '../folder-index/paths.ts';
import type { Folder } from '../shared-folders/folder.ts';
import { recallHistory } from '../shared-folders/recovery.ts';
import { restore } from '../shared-folders/restore.ts';
import {
  applyRewound,
  givenUp,
  historyStartMs,
  previousVersions,
  type Rewound,
  rewoundTo,
} from '../shared-folders/rewind.ts';
import { type FolderTask, requireRunning, scan, waitUntilFollowed } from './folder-waits.ts';

/** With what the connected devices remember. */
async function historyOf(folder: Folder): Promise<readonly DatedBatch[]> {
  const { parts } = folder;
  await recallHistory(parts, false);
  return folder.inTurn(async () => {
    await parts.save();
    return parts.ledger.batches.history();
  });
}

export async function changesOf(
  { folder }: FolderTask,
  top: string,
  sinceMs: number,
): Promise<readonly FolderRow[]> {
  const { host } = folder.parts.pool();
  const isAsked = (path: string | undefined) => path !== undefined && isWithin(path, top);
  return changesIn(await historyOf(folder))
    .filter(({ timeMs, path, from }) => timeMs >= sinceMs && (isAsked(path) || isAsked(from)))
    .map(({ author, ...change }) => {
      const { id, name, person } = host.describe(author);
      const device = { id, ...(name !== undefined && { name }) };
      return { event: 'change', ...change, device, person };
    });
}

/** From this device's bin if that has something, and otherwise from the other devices. */
export async function restoreFiles(
  task: FolderTask,
  { path: top = '', version, timeMs, isDryRun = false }: FolderRequest,
): Promise<readonly FolderRow[]> {
  const { folder } = task;
  const { parts } = folder;
  if (timeMs !== undefined) return restoreAsOf(task, { top, timeMs, isDryRun });
  const files = await folder.inTurn(() => restore(parts, top, version));
  const rows = files.map(
    ({ path, version, size }) => ({ event: 'restored', path, version, size }) as const,
  );
  if (rows.length > 0) return rows;
  const isWorking = folder.halt === undefined && !folder.settings.isEmptied && folder.hasPool;
  const mayRewind = version === undefined && parts.mayWrite() && isWorking;
  const previous = mayRewind ? await previousVersions(parts, await historyOf(folder), top) : [];
  if (previous.length === 0) throw new AgentError('SHARED_PATH_UNKNOWN', top);
  return apply(task, top, previous);
}

async function restoreAsOf(
  task: FolderTask,
  { top, timeMs, isDryRun }: { top: string; timeMs: number; isDryRun: boolean },
) {
  const { parts } = task.folder;
  requireWriter(task);
  await scan(task);
  const history = await historyOf(task.folder);
  if (top !== '' && parts.ledger.index.target(top) === undefined) {
    throw new AgentError('SHARED_PATH_UNKNOWN', top);
  }
  const startMs = historyStartMs(parts);
  if (timeMs < startMs) {
    const start = new Date(Math.min(startMs, parts.clock.nowMs()) + 999).toISOString();
    throw new AgentError('SHARED_FOLDER_NO_HISTORY', `It begins at ${start.slice(0, 19)}Z.`);
  }
  const rewound = await rewoundTo(parts, history, { top, timeMs });
  return isDryRun ? rowsFor(task, rewound) : apply(task, top, rewound);
}

export async function giveUp(task: FolderTask, top: string): Promise<readonly FolderRow[]> {
  const { parts, puller } = task.folder;
  requireWriter(task);
  const history = await historyOf(task.folder);
  const waiting = [...parts.ledger.index.paths()].filter((path) => {
    const plan = isWithin(path, top) ? puller.plan(path) : undefined;
    return plan !== undefined && 'target' in plan && plan.target.kind === 'file';
  });
  return apply(task, top, await givenUp(parts, history, waiting));
}

function requireWriter(task: FolderTask): void {
  requireRunning(task);
  if (!task.folder.parts.mayWrite()) throw new AgentError('SHARED_FOLDER_READ_ONLY');
}

async function apply(task: FolderTask, top: string, rewound: readonly Rewound[]) {
  const rows = rowsFor(task, rewound);
  await task.folder.inTurn(() => applyRewound(task.folder.parts, rewound));
  await waitUntilFollowed(task, top);
  return rows;
}

/** Leaves out folders. */
function rowsFor({ folder }: FolderTask, rewound: readonly Rewound[]): readonly FolderRow[] {
  return rewound.flatMap(({ change, isAvailable }) => {
    const isRemoved = change.kind === 'deleted';
    const { kind, size } = (isRemoved && folder.parts.ledger.index.target(change.path)) || change;
    const action = isRemoved ? 'removed' : isAvailable ? 'restored' : 'unavailable';
    return kind === 'folder'
      ? []
      : ({ event: 'rewound', path: change.path, action, size } as const);
  });
}
