// Handles the requests that list a shared folder's history and restore earlier versions.

import { isWithin } from '@rockpool/client-core/folder-paths';
import { AgentError } from '../../platform/agent-errors.ts';
import { isAvailable } from './download.ts';
import type { Folder } from './folder.ts';
import { ONLY_MISSING } from './folder-advice.ts';
import { forgetToldBefore } from './folder-facts.ts';
import { changesIn, type DatedBatch, filesOf } from './folder-index/past.ts';
import type { FolderRequest } from './folder-request.ts';
import type { FolderRow } from './folder-rows.ts';
import {
  type FolderTask,
  isRunning,
  requireRunning,
  scanAndPublish,
  waitUntilFollowed,
} from './folder-waits.ts';
import { recallHistory } from './recovery.ts';
import { restore } from './restore.ts';
import {
  applyRewound,
  givenUp,
  historyStartMs,
  previousVersions,
  type Rewound,
  rewoundTo,
} from './rewind.ts';

const TRYING_MS = 3_000;

/** Returns the folder's batches, including the history that connected devices have. */
export async function historyOf(folder: Folder): Promise<readonly DatedBatch[]> {
  const { context } = folder;
  await recallHistory(context, false);
  return folder.enqueue(async () => {
    await context.save();
    return context.ledger.batches.history(context.stop);
  });
}

export async function changesOf(
  { folder }: FolderTask,
  top: string,
  sinceMs: number,
): Promise<readonly FolderRow[]> {
  const { deps } = folder.context.pool();
  const isAsked = (path: string | undefined) => path !== undefined && isWithin(path, top);
  const history = await historyOf(folder);
  requireKnown(folder, top);
  return changesIn(history)
    .filter(({ timeMs, path, from }) => timeMs >= sinceMs && (isAsked(path) || isAsked(from)))
    .map(({ author, data: _data, ...change }) => {
      const { id, name, person } = deps.describe(author);
      const device = { id, ...(name !== undefined && { name }) };
      return { event: 'change', ...change, device, person };
    });
}

export async function restoreFiles(
  task: FolderTask,
  { path: top = '', version, timeMs, isDryRun = false }: FolderRequest,
): Promise<readonly FolderRow[]> {
  if (timeMs !== undefined) return restoreAsOf(task, { top, timeMs, isDryRun });
  const { folder } = task;
  const mayRewind = version === undefined && folder.context.mayWrite() && isRunning(task);
  const rows = await (mayRewind
    ? restorePrevious(task, top)
    : restoreFromBin(folder, top, version));
  if (rows.length > 0) return rows;
  if (version === undefined) requireRunning(task);
  throw new AgentError(
    'SHARED_PATH_UNKNOWN',
    `No bin within reach has an earlier version of ${top || 'a missing file'}. ${ONLY_MISSING}`,
  );
}

/** Makes the version with this hash the current version, on all devices. */
export async function restoreVersion(task: FolderTask, path: string, hash: string) {
  const { context } = task.folder;
  requireWriter(task);
  await scanAndPublish(task);
  const versions = filesOf(await historyOf(task.folder)).get(path);
  const change = versions?.findLast(({ data }) => data === hash);
  // The restore is refused if a directory has taken the file's name, because the directory would keep the name.
  if (change === undefined || context.ledger.index.target(path)?.kind === 'folder')
    throw new AgentError('SHARED_PATH_UNKNOWN', path);
  return apply(task, path, [{ change, isAvailable: await isAvailable(context, change) }]);
}

async function restoreFromBin(folder: Folder, top: string, version?: number) {
  const files = await folder.enqueue(() => restore(folder.context, top, version));
  return files.map(
    ({ path, version, size }) => ({ event: 'restored', path, version, size }) as const,
  );
}

/**
 * The previous version is taken from the history, because this device's bin may lack versions that were overwritten or
 * deleted on this device.
 */
async function restorePrevious(task: FolderTask, top: string): Promise<readonly FolderRow[]> {
  const { folder } = task;
  const { context } = folder;
  await scanAndPublish(task);
  const history = await historyOf(folder);
  const binned = await folder.enqueue(() => context.bin.list(top, context.stop));
  const newestHere = new Map(binned.toReversed().map(({ path, data }) => [path, data]));
  const renamed = renamedAway(history);
  const previous = (await previousVersions(context, history, top)).filter(({ change }) => {
    return change.path === top || !renamed.has(change.path);
  });
  const elsewhere = previous.filter(({ change }) => newestHere.get(change.path) !== change.data);
  const [files, chosen] = [filesOf(history), new Map(previous.map((it) => [it.change.path, it]))];
  const hasLater = (path: string) => {
    const present = context.ledger.index.target(path)?.data;
    const last = files.get(path)?.findLast(({ data }) => data !== present);
    return last !== undefined && last.data !== chosen.get(path)?.change.data;
  };
  const outdated = new Set(chosen.keys().filter(hasLater));
  const rewound = elsewhere.length > 0 ? await apply(task, top, elsewhere) : [];
  const isDone = elsewhere.some(({ change }) => change.path === top);
  const rows = [...rewound, ...(isDone ? [] : await restoreFromBin(folder, top))];
  return rows.map((row) => (outdated.has(row.path) ? { ...row, hasLater: true } : row));
}

/** Returns the paths whose file was renamed rather than deleted. */
function renamedAway(history: readonly DatedBatch[]): ReadonlySet<string> {
  const paths = new Set<string>();
  for (const { path, from } of changesIn(history)) {
    paths.delete(path);
    if (from !== undefined) paths.add(from);
  }
  return paths;
}

async function restoreAsOf(
  task: FolderTask,
  { top, timeMs, isDryRun }: { top: string; timeMs: number; isDryRun: boolean },
) {
  const { context } = task.folder;
  requireWriter(task);
  await scanAndPublish(task);
  const history = await historyOf(task.folder);
  requireKnown(task.folder, top);
  const startMs = historyStartMs(context);
  if (timeMs < startMs) {
    const start = new Date(Math.min(startMs, context.clock.nowMs()) + 999).toISOString();
    throw new AgentError('SHARED_FOLDER_NO_HISTORY', `It begins at ${start.slice(0, 19)}Z.`);
  }
  const rewound = await rewoundTo(context, history, { top, timeMs });
  if (!isDryRun) forgetToldBefore(task.folder);
  return isDryRun ? rowsFor(task, rewound) : apply(task, top, rewound);
}

export async function giveUp(task: FolderTask, top: string): Promise<readonly FolderRow[]> {
  const { context, puller } = task.folder;
  requireWriter(task);
  const history = await historyOf(task.folder);
  // A file that is still being fetched after this wait is assumed to be arriving, and is not given up.
  await waitUntilFollowed(task, top, TRYING_MS);
  const waiting = [...puller.problems].flatMap(([path, reason]) => {
    return reason === 'unavailable' && isWithin(path, top) ? path : [];
  });
  return apply(task, top, await givenUp(context, history, waiting));
}

function requireKnown({ context }: Folder, path: string): void {
  if (path !== '' && context.ledger.index.target(path) === undefined) {
    throw new AgentError('SHARED_PATH_UNKNOWN', path);
  }
}

function requireWriter(task: FolderTask): void {
  requireRunning(task);
  if (!task.folder.context.mayWrite()) throw new AgentError('SHARED_FOLDER_READ_ONLY');
}

async function apply(task: FolderTask, top: string, rewound: readonly Rewound[]) {
  const rows = rowsFor(task, rewound);
  await task.folder.enqueue(() => applyRewound(task.folder.context, rewound));
  await waitUntilFollowed(task, top);
  return rows;
}

/** Builds the result rows of a restore. Directories get no row. */
function rowsFor({ folder }: FolderTask, rewound: readonly Rewound[]) {
  return rewound.flatMap(({ change, isAvailable }) => {
    // A restored directory removes the file that has taken its path.
    const present = folder.context.ledger.index.target(change.path);
    const isRemoved = ['deleted', 'folder'].includes(change.kind) && present?.kind !== 'deleted';
    const { kind, size } = (isRemoved && present) || change;
    const action = isRemoved ? 'removed' : isAvailable ? 'restored' : 'unavailable';
    return kind === 'folder'
      ? []
      : ({ event: 'rewound', path: change.path, action, size } as const);
  });
}
