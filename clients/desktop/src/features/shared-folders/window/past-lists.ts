// Builds a window's lists of the changes, deleted files and versions of a shared folder.

import { once } from 'node:events';
import { ancestorsOf } from '@rockpool/client-core/folder-paths';
import type { FolderAuthorship, FolderLists } from '@rockpool/client-core/window';
import { AgentError } from '../../../platform/agent-errors.ts';
import { isAvailable } from '../download.ts';
import type { Folder } from '../folder.ts';
import { stateOf } from '../folder-facts.ts';
import { changesIn, type PastChange } from '../folder-index/past.ts';
import { historyOf } from '../folder-past.ts';
import { type FolderTask, isRunning } from '../folder-waits.ts';
import { BIN_DAYS, DAY_MS, LISTED_PAST_KEPT_MS, PROBED_FILES_MAX, PROBING_MS } from '../limits.ts';
import { historyStartMs } from '../rewind.ts';
import { awaitedPageOf, type Lister, matcher, pageOf } from './page.ts';

interface Past {
  /** The cache key changes when there are further changes, or other devices to ask. */
  readonly key: string;
  readonly hasAskedOthers: boolean;
  readonly newestFirst: Promise<readonly PastChange[]>;
}

/** Reading the history of a large folder takes seconds, so the history is cached while a person browses it. */
const pasts = new WeakMap<Folder, Past>();

function pastOf(task: FolderTask): Past['newestFirst'] {
  const { folders, folder } = task;
  const { ledger, sources, stop } = folder.context;
  // A busy folder would keep the request waiting, so for a busy folder only this device's own history is shown.
  const isAtRest = isRunning(task) && stateOf(folders, folder) !== 'working';
  const key = [ledger.batches.newestSeq, sources.size].join();
  const kept = pasts.get(folder);
  if (kept?.key === key && (kept.hasAskedOthers || !isAtRest)) return kept.newestFirst;
  const history = isAtRest ? historyOf(folder) : ledger.batches.history(stop);
  const newestFirst = history.then((it) => changesIn(it).toReversed());
  pasts.set(folder, { key, newestFirst, hasAskedOthers: isAtRest });
  const forget = () => pasts.get(folder)?.newestFirst === newestFirst && pasts.delete(folder);
  setTimeout(forget, LISTED_PAST_KEPT_MS).unref();
  // A failure only clears the cache here, because the caller receives the same rejection.
  newestFirst.catch(forget);
  return newestFirst;
}

function authorship({ folders, folder }: FolderTask, change: PastChange): FolderAuthorship {
  const deps = folders.depsOf(folder);
  if (deps === undefined) throw new AgentError('SHARED_FOLDER_UNUSABLE');
  const { id, name, person } = deps.describe(change.author);
  const device = name !== undefined && { device: name };
  return { timeMs: change.timeMs, person, ...device, isThisDevice: id === deps.self };
}

/** Returns a function that tells who last wrote the given content at a path. */
export async function authorsIn(task: FolderTask) {
  const past = await pastOf(task);
  return (path: string, data: string | undefined): FolderAuthorship | undefined => {
    const change = past.find(
      (it) => it.path === path && it.data === data && it.action !== 'deleted',
    );
    return change && authorship(task, change);
  };
}

/**
 * Returns a function that marks a row as gone if neither this device nor a connected device has the content of any of
 * the row's versions.
 */
function unavailableContentChecker({ folders, folder }: FolderTask) {
  // In doubt, a row is not marked as gone. A paused device sends nothing, and a busy or throttled device would keep the
  // list waiting.
  const isUnsure = folders.followings(folder).some((it) => it.isStopped);
  const deadline = AbortSignal.timeout(PROBING_MS);
  const late = once(deadline, 'abort').then(() => true);
  return async (versions: readonly PastChange[]) => {
    if (isUnsure || versions.length > PROBED_FILES_MAX) return {};
    for (const version of versions) {
      if (deadline.aborted) return {};
      if (await Promise.race([isAvailable(folder.context, { ...version, kind: 'file' }), late]))
        return {};
    }
    return { isGone: true } as const;
  };
}

export const changeList: Lister<FolderLists['folderChanges']> = async (task, listing) => {
  const matches = matcher(listing);
  const changes = (await pastOf(task)).filter(({ path }) => matches(path));
  return pageOf(changes, listing, (change) => {
    const { path, action, from } = change;
    return { ...authorship(task, change), path, action, ...(from !== undefined && { from }) };
  });
};

export const deletedList: Lister<FolderLists['folderDeleted']> = async (task, listing) => {
  const { ledger, clock } = task.folder.context;
  const isGone = (path: string) => ledger.index.target(path)?.kind === 'deleted';
  const [matches, sinceMs] = [matcher(listing), clock.nowMs() - BIN_DAYS * DAY_MS];
  const rows = new Map<string, [newest: PastChange, ...PastChange[]]>();
  const [seen, past] = [new Set<string>(), await pastOf(task)];
  for (const change of past) {
    const { path, from, action, timeMs } = change;
    if (timeMs < sinceMs) break;
    const isLast = !seen.has(path);
    seen.add(path).add(from ?? path);
    if (!isLast || action !== 'deleted' || !isGone(path) || !matches(path)) continue;
    const top = (!listing.words && ancestorsOf(path).findLast(isGone)) || path;
    if (rows.has(top)) rows.get(top)?.push(change);
    else rows.set(top, [change]);
  }
  const byPath = Map.groupBy(rows.size > 0 ? past : [], ({ path }) => path);
  const markIfGone = unavailableContentChecker(task);
  return awaitedPageOf([...rows], listing, async ([path, deletions]) => {
    const [newest] = deletions;
    const count = path !== newest.path && { files: deletions.length };
    // All versions are checked, because a restore uses the newest version that is available.
    const versions = deletions.flatMap((it) => byPath.get(it.path) ?? []);
    const gone = await markIfGone(versions);
    return { ...authorship(task, newest), path, ...count, ...gone };
  });
};

export const versionList: Lister<FolderLists['folderVersions']> = async (task, listing) => {
  const past = await pastOf(task);
  const present = task.folder.context.ledger.index.target(listing.path ?? '')?.data;
  const all = past.filter(({ path, action }) => path === listing.path && action !== 'deleted');
  // Content that has been restored is listed only once, with its newest time.
  const versions = [...Map.groupBy(all, ({ data }) => data).values()].flatMap(([it]) => it ?? []);
  const markIfGone = unavailableContentChecker(task);
  return awaitedPageOf(versions, listing, async (change) => {
    const { data: hash, size } = change;
    const gone = hash !== present && (await markIfGone([change]));
    return { ...authorship(task, change), hash, size, isCurrent: hash === present, ...gone };
  });
};

export const momentList: Lister<FolderLists['folderMoments']> = async (task, listing) => {
  const { burstGapMs } = task.folder.context.timing;
  const runs: { first: PastChange; readonly paths: Set<string> }[] = [];
  for (const change of await pastOf(task)) {
    const run = runs.at(-1);
    if (run?.first.author === change.author && run.first.timeMs - change.timeMs < burstGapMs) {
      run.first = change;
      run.paths.add(change.path);
    } else runs.push({ first: change, paths: new Set([change.path]) });
  }
  // The oldest run of changes is omitted, because before that run the folder was empty or its state is unknown.
  const startMs = historyStartMs(task.folder.context);
  const reachable = runs.slice(0, -1).filter(({ first }) => first.timeMs > startMs);
  return pageOf(reachable, listing, ({ first, paths }) => {
    return { ...authorship(task, first), path: first.path, files: paths.size };
  });
};
