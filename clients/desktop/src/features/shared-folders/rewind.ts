// [FOLD-14] Restores former versions from the folder's history. A restore only changes the index. Each device then
// fetches the content as usual, from whichever bin has it.

import {
  DELETED,
  isSameContent,
  isSameState,
  outranking,
  overridingChange,
} from '@rockpool/client-core/folders';
import type { FolderChange, VersionVector } from '@rockpool/protocol/live';
import { isAvailable } from './download.ts';
import type { FolderContext } from './folder-context.ts';
import { GIVEN_UP, givingUp, isDeleted } from './folder-index/decide.ts';
import { type DatedBatch, filesOf, indexAt } from './folder-index/past.ts';
import { drawWriter } from './folder-settings.ts';
import { BIN_DAYS, BLOCKS_AT_ONCE_MAX, DAY_MS } from './limits.ts';

/** Describes the version that a path is restored to, and whether any device has that content. */
export interface Rewound {
  readonly change: FolderChange;
  readonly isAvailable: boolean;
  /**
   * This is the vector of the current version, if that version must be outranked instead of replaced. An outranked
   * version becomes a conflict copy on the devices that have it.
   */
  readonly rival?: VersionVector;
}

/** Returns the earliest time from which the history is complete. */
export function historyStartMs({ settings, clock }: FolderContext): number {
  return Math.max(settings().historySinceMs ?? Infinity, clock.nowMs() - BIN_DAYS * DAY_MS);
}

/** Returns the changes that restore everything below `top` to its state at `timeMs`. */
export async function rewoundTo(
  context: FolderContext,
  history: readonly DatedBatch[],
  { top, timeMs }: { readonly top: string; readonly timeMs: number },
): Promise<readonly Rewound[]> {
  const { index } = context.ledger;
  const past = indexAt(history, timeMs);
  const changes = sharedPaths(context, top).flatMap((path) => {
    const then = past.target(path) ?? { ...DELETED, path, vector: [] };
    return isSameState(then, index.target(path) ?? DELETED) ? [] : then;
  });
  const all = await inGroups(changes, async (change) => {
    return { change, isAvailable: await isAvailable(context, change) };
  });
  // Later files are kept unless all former files can be restored, because a later file may be the only copy of its
  // content.
  const isWhole = all.every((it) => it.isAvailable);
  return all.filter(({ change }) => isWhole || change.kind !== 'deleted');
}

/** Returns the previous version of the file `top`, or the last version of each deleted file below the directory `top`. */
export async function previousVersions(
  context: FolderContext,
  history: readonly DatedBatch[],
  top: string,
): Promise<readonly Rewound[]> {
  const files = filesOf(history);
  const paths = sharedPaths(context, top).filter((path) => {
    const kind = context.ledger.index.target(path)?.kind;
    return kind === 'deleted' || (path === top && kind === 'file');
  });
  const changes = await inGroups(paths, (path) => previousOf(context, path, files.get(path)));
  return changes.flatMap((change) => (change ? { change, isAvailable: true } : []));
}

/** For each path whose content no connected device has, returns a version that is still available, or else a deletion. */
export async function givenUp(
  context: FolderContext,
  history: readonly DatedBatch[],
  paths: readonly string[],
): Promise<readonly Rewound[]> {
  const { ledger, backup } = context;
  const files = filesOf(history);
  const inBackup = paths.length > 0 ? await backup?.stored.past() : undefined;
  const changes = await inGroups(paths, async (path): Promise<Rewound[]> => {
    const target = ledger.index.target(path);
    if (target === undefined || (await isAvailable(context, target))) return [];
    // The file is not given up if the backup has the content and is only unavailable for the moment.
    const isAway = backup?.isOn && backup.reading === 'coming';
    if (isAway && backup.stored.items().has(target.data)) return [];
    const former =
      ledger.held(path) ??
      (await previousOf(context, path, files.get(path))) ??
      (await previousOf(context, path, inBackup?.(target)));
    if (former && isDeleted(ledger.index, path, former))
      return [
        { change: { ...GIVEN_UP, path, vector: [] }, isAvailable: true, rival: target.vector },
      ];
    const change = { ...(former ?? GIVEN_UP), path, vector: former?.vector ?? [] };
    return [
      { change, isAvailable: true, ...(former?.kind === 'file' && { rival: target.vector }) },
    ];
  });
  return changes.flat();
}

export async function applyRewound(
  context: FolderContext,
  rewound: readonly Rewound[],
): Promise<void> {
  const writer = drawWriter();
  const changes = rewound.flatMap(({ change, isAvailable, rival }) => {
    if (rival && change.kind === 'deleted') return givingUp(change.path, rival, writer);
    if (rival) return { ...change, vector: outranking(change.vector, rival, writer) };
    return isAvailable ? overridingChange(context.ledger.index, change.path, change, writer) : [];
  });
  await context.publish(changes);
  context.wake();
}

async function previousOf(
  context: FolderContext,
  path: string,
  oldestFirst: readonly FolderChange[] = [],
): Promise<FolderChange | undefined> {
  const target = context.ledger.index.target(path) ?? DELETED;
  for (const version of oldestFirst.toReversed()) {
    if (!isSameContent(version, target) && (await isAvailable(context, version))) return version;
  }
  return undefined;
}

function sharedPaths({ ledger, tree }: FolderContext, top: string): readonly string[] {
  const isShared = (path: string) =>
    !tree.isIgnored(path, ledger.index.target(path)?.kind === 'folder');
  return [...ledger.index.paths(top)].filter(isShared).sort();
}

export async function inGroups<T, R>(
  items: readonly T[],
  each: (item: T) => Promise<R>,
): Promise<R[]> {
  const results: R[] = [];
  for (let at = 0; at < items.length; at += BLOCKS_AT_ONCE_MAX) {
    results.push(...(await Promise.all(items.slice(at, at + BLOCKS_AT_ONCE_MAX).map(each))));
  }
  return results;
}
