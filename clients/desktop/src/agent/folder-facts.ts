// Describes shared folders for commands.

import type { ClientView, PoolView } from '@rockpool/client-core';
import { toHex } from '@rockpool/protocol';
import type { FolderCounts, FolderRow, FolderState } from '../control/folder-messages.ts';
import { isSameContent } from '../folder-index/folder-index.ts';
import { isConflictCopy, isWithin } from '../folder-index/paths.ts';
import type { Folder } from '../shared-folders/folder.ts';
import type { OfferedFolder, SharedFolders } from '../shared-folders/shared-folders.ts';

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
  } as const satisfies FolderRow;
}

export function joinedRow(view: ClientView, folders: SharedFolders, folder: Folder): FolderRow {
  const { settings, failure, parts } = folder;
  const devices = folders.offered().find(({ id }) => id === settings.id)?.devices ?? [];
  return {
    ...offeredRow(view, { ...settings, devices }),
    state: stateOf(folders, folder),
    path: settings.root,
    isReadOnly: !parts.mayWrite(),
    isOnDemand: !settings.wanted.includes(''),
    binBytes: settings.binBytes,
    ...(failure !== undefined && { failure }),
    ...(folders.hasNewerChanges(folder) && { needsUpdate: true }),
  };
}

export function stateOf(folders: SharedFolders, folder: Folder): FolderState {
  if (!folder.hasPool) return 'noPool';
  if (folder.isMissing) return 'missing';
  if (folder.failure !== undefined) return 'failed';
  if (folder.settings.isEmptied) return 'emptied';
  const caughtUp = folders.caughtUp(folder);
  if (folder.isBusy || caughtUp.includes(false)) return 'working';
  if (folders.hasNewerChanges(folder)) return 'incomplete';
  if (folder.puller.problems.size + folder.scanner.problems.size > 0) return 'incomplete';
  return caughtUp.length === 0 ? 'alone' : 'upToDate';
}

export function countsOf({ parts: { ledger }, puller }: Folder): FolderCounts {
  const counts = { files: 0, bytes: 0, neededFiles: 0, neededBytes: 0, conflicts: 0, unshared: 0 };
  for (const [path, { kind, size, isUnshared }] of ledger.allHeld()) {
    if (kind === 'file') counts.files++;
    if (isUnshared) counts.unshared++;
    if (isConflictCopy(path)) counts.conflicts++;
    counts.bytes += size;
  }
  for (const path of ledger.index.paths()) {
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

export function conflictsOf({ parts: { ledger } }: Folder) {
  const copies = [...ledger.allHeld().keys()].filter(isConflictCopy);
  return copies.sort().map((path) => ({ event: 'conflict', path }) as const);
}

/** The names of the index, whether their content is here or not. */
export function pathsOf({ parts: { ledger } }: Folder, top: string) {
  const paths = [...ledger.index.paths()].filter((path) => isWithin(path, top));
  return paths.sort().flatMap((path) => {
    const [target, held] = [ledger.index.target(path), ledger.held(path)];
    if (target === undefined || target.kind === 'deleted') return [];
    const isHere = held !== undefined && isSameContent(held, target);
    return [{ event: 'path', path, kind: target.kind, size: target.size, isHere } as const];
  });
}
