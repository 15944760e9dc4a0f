// Builds the summaries from which a window learns the state of shared folders. A summary examines no single files, so
// it is cheap for a folder of any size.

import { hash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClientView } from '@rockpool/client-core';
import type { FolderDetails, FolderSummary, LocalFolderStatus } from '@rockpool/client-core/window';
import type { RequestContext } from '../../../agent/request.ts';
import { backupChoiceOf, isInBackup } from '../backup-facts.ts';
import { questionOf } from '../folder-errors.ts';
import {
  devicesOf,
  hasSecondCopy,
  isKept,
  loosenedOf,
  needsSender,
  needsWriter,
  offeredRow,
  standingOf,
  toldBeforeOf,
} from '../folder-facts.ts';
import { isOnDemand } from '../folder-settings.ts';
import type { FolderTask } from '../folder-waits.ts';
import { NAMED_FILES_MAX, SUMMARY_POLL_MS } from '../limits.ts';
import type { OfferedFolder, SharedFolders } from '../shared-folders.ts';

type Subject = Omit<FolderTask, 'gone'>;

/** Resolves as soon as the digest of the summaries differs from `known`. */
export async function nextSummaries(context: RequestContext, known: string | undefined) {
  for (;;) {
    if (known !== undefined) await sleep(SUMMARY_POLL_MS, undefined, { signal: context.gone });
    const folders = summariesOf(context.rockpool.view(), context.sharedFolders);
    const digest = hash('sha256', JSON.stringify(folders));
    if (digest !== known) return { digest, folders };
  }
}

export function summariesOf(view: ClientView, folders: SharedFolders): readonly FolderSummary[] {
  const all = new Map<string, OfferedFolder>();
  for (const [id, { settings }] of folders.joined) all.set(id, { ...settings, devices: [] });
  for (const offered of folders.offered()) all.set(offered.id, offered);
  return [...all.values()].map((offered) => {
    const { id, name, pool, writers } = offeredRow(view, offered);
    const [folder, deps] = [folders.joined.get(id), folders.depsOf({ settings: offered })];
    const people = offered.devices.flatMap((device) => deps?.describe(device).person ?? []);
    return {
      ...{ id, name, poolId: pool.id, people: [...new Set(people)] },
      ...(folder ? standingOf(folders, folder) : { state: 'offered', overall: 'offered' }),
      ...(isInBackup(folders, offered) && { isBackedUp: true }),
      ...(writers && { writers: writers.map((it) => it.name) }),
      ...(folder && { here: hereOf({ folders, folder }) }),
    };
  });
}

function hereOf({ folders, folder }: Subject): LocalFolderStatus {
  const { settings, context, puller, scanner, failure } = folder;
  const { counts, lacked, batches } = context.ledger;
  const needed = isOnDemand(settings) ? { files: 0, bytes: 0 } : lacked;
  const [question, backupChoice] = [
    questionOf({ folders, folder }),
    backupChoiceOf(folders, folder),
  ];
  return {
    directory: settings.root,
    isReadOnly: folder.hasPool && !context.mayWrite(),
    files: counts.files,
    bytes: counts.bytes,
    neededFiles: needed.files,
    neededBytes: needed.bytes,
    arrivedBytes: Math.min(needed.bytes, puller.arrivedBytes),
    conflicts: counts.conflicts,
    problems: puller.problems.size + scanner.problems.size + counts.unshared,
    hasSecondCopy: hasSecondCopy(folders, folder),
    revision: batches.newestSeq,
    ...(question && { question }),
    ...(backupChoice && { backupChoice }),
    ...(question === 'failed' && failure !== undefined && { failure }),
    ...(folders.hasNewerChanges(folder) && { needsUpdate: true }),
    ...(needsWriter(folders, folder) && { needsWriter: true }),
    ...(needsSender(folders, folder) && { needsSender: true }),
    ...(isKept(folders, folder) && { isKept: true }),
    ...loosenedOf(folder),
    ...(folder.upkeep.hasOtherTool && { hasOtherTool: true }),
  };
}

export function detailsOf({ folders, folder }: Subject): FolderDetails {
  const { settings, scanner, context } = folder;
  const [lost, toldBefore] = [scanner.losses.files(), toldBeforeOf(folder)];
  const lostFiles = settings.binLoss?.files ?? 0;
  return {
    devices: devicesOf(folders, folder),
    heldBack: { files: lost.length, names: lost.slice(0, NAMED_FILES_MAX) },
    ...(toldBefore && { toldBefore }),
    bin: { bytesMax: settings.binBytes, bytes: context.bin.bytes, lostFiles },
  };
}
