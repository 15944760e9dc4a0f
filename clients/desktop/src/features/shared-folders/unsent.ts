// Finds out which changes of a shared folder have not left this device, and why.

import { backupOf } from './backup-facts.ts';
import type { Delivery } from './bundles/sender.ts';
import type { Folder } from './folder.ts';
import type { UnsentChanges } from './folder-rows.ts';
import type { Following } from './following.ts';
import type { SharedFolders } from './shared-folders.ts';

type Deliveries = ReadonlyMap<string, ReadonlyMap<string, Delivery>>;

/** If changes are unsent for several reasons, the first reason in this list is reported. */
const REASONS = ['unreachable', 'noRoom', 'needsComputer', 'tooLarge'] as const;

/**
 * Returns the unsent changes, first those that the backup lacks. While the backup keeps the folder, only the backup
 * decides whether changes count as stuck on this device.
 */
export function unsentOf(folders: SharedFolders, folder: Folder): readonly UnsentChanges[] {
  const [saved, toComputers] = [
    backupOf(folders, folder)?.state(),
    unsentToComputers(folders, folder),
  ];
  if (saved === undefined) return toComputers ? [toComputers] : [];
  const { files: changes, error: reason } = saved;
  return [
    ...(changes > 0 ? [{ changes, ...(reason && { reason }), isForBackup: true } as const] : []),
    ...(toComputers && toComputers.reason === undefined ? [toComputers] : []),
  ];
}

/**
 * Returns the changes that are being sent or, if there are none, the changes that no other computer has. A change that
 * has reached one other computer is safe, so the person gets no warning about it.
 */
function unsentToComputers(folders: SharedFolders, folder: Folder): UnsentChanges | undefined {
  const sender = folders.bundlesOf(folder)?.sender;
  const [deliveries, followings] = [deliveriesOf(folders, folder), folders.followings(folder)];
  if (deliveries.size + followings.length === 0) return undefined;
  const [all, here] = [[...deliveries.values()], onlyHere(folders, folder, deliveries)];
  const countOf = (ids: Iterable<string>) =>
    Iterator.from(ids).reduce((sum, id) => sum + folder.context.ledger.index.usesOf(id), 0);
  const sending = new Set([
    ...(followings.some(isFetching) ? here : []),
    ...all.flatMap((each) => [...each.keys().filter((id) => each.get(id) === 'sending')]),
  ]);
  if (sending.size > 0) return { changes: countOf(sending) };
  // A connected computer that is not fetching has all the files that it wants.
  if (followings.some((it) => it.progress !== undefined && !isFetching(it))) return undefined;
  const stuck = here.map((id) => {
    const reasons = all.map((each) => each.get(id));
    const isPacked = reasons.some((it) => it === undefined || it === 'tooLarge');
    if (!isPacked) return { reasons, changes: countOf([id]) };
    const changes = sender?.tooLargeFiles(id) ?? 0;
    return { reasons: changes > 0 ? ['tooLarge'] : [], changes };
  });
  const reason = REASONS.find((it) => stuck.some(({ reasons }) => reasons.includes(it)));
  return reason && { changes: stuck.reduce((sum, { changes }) => sum + changes, 0), reason };
}

/**
 * Returns the batches that no other computer and no server is known to have. The batches are this device's own, or were
 * handed to this device by an on-demand device.
 */
export function onlyHere(
  folders: SharedFolders,
  folder: Folder,
  deliveries = deliveriesOf(folders, folder),
): readonly string[] {
  const [deps, { batches }] = [folders.depsOf(folder), folder.context.ledger];
  if (deps === undefined || folders.followings(folder).some((it) => it.progress?.files === 0))
    return [];
  const backup = backupOf(folders, folder);
  if (backup?.state()?.files === 0) return [];
  const lacked = backup?.lacked();
  const records = new Map(folder.devices.all().map(([id, it]) => [deps.describe(id).id, it]));
  const [all, sinceMs] = [[...deliveries], inSyncMsOf(folders, folder)];
  const isOwn = (id: string) => deps.describe(batches.authorOf(id) ?? '').id === deps.self;
  const isOwedToAll = (id: string) => all.length > 0 && all.every(([, each]) => each.has(id));
  // A confirmation counts only if the computer lacks no files, because a computer also confirms changes whose content
  // it has not received or does not want.
  const hasLeft = (id: string) =>
    all.some(([device, each]) =>
      each.has(id) ? each.get(id) === 'left' : !records.get(device)?.files,
    );
  const mayLack = (id: string) => batches.madeMsOf(id) >= sinceMs && lacked?.has(id) !== false;
  const recent = batches.ids().filter(mayLack);
  return recent.filter((id) => !hasLeft(id) && (isOwedToAll(id) || isOwn(id)));
}

/**
 * Returns the last time at which a device that is still in the pool had all files of this device, or 0 if that never
 * happened.
 */
export function inSyncMsOf(folders: SharedFolders, folder: Folder): number {
  const deps = folders.depsOf(folder);
  const records = folder.devices.all().filter(([id]) => !deps?.describe(id).isRemoved);
  return Math.max(0, ...records.map(([, { inStepMs = 0 }]) => inStepMs));
}

function deliveriesOf(folders: SharedFolders, folder: Folder): Deliveries {
  return folders.bundlesOf(folder)?.sender.deliveries() ?? new Map();
}

/** A computer that only lacks files that this device cannot get either has nothing to fetch from this device. */
function isFetching({ isStopped, progress, folder }: Following): boolean {
  if (isStopped) return false;
  if (progress === undefined) return true;
  return progress.isBehind === 1 && progress.files > folder.puller.problems.size;
}
