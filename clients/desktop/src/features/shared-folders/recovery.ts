// [FOLD-12] Recovers a folder when its directory or the store may be from an earlier time, and when a person resumes
// the folder.

import { readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { FolderContext } from './folder-context.ts';
import { drawWriter } from './folder-settings.ts';
import { Problem } from './problem.ts';
import type { Scanner } from './scanner.ts';

/** Lists the reasons why a folder does no work. */
export type Halt = 'missing' | 'setBack' | 'paused';

const POLL_MS = 10;

/** Returns undefined if the folder can work. Repairs the states that need no decision by the person. */
export async function findHalt(context: FolderContext): Promise<Halt | undefined> {
  const { tree, ledger } = context;
  if (!tree.hasMarker()) return 'missing';
  const continuity = ledger.generation.continuity();
  if (continuity === 'setBack') return continuity;
  if (continuity === 'doubtful') await context.change({ isRecovering: true });
  if (continuity !== 'unbroken') {
    ledger.generation.beginAnew();
    await context.save();
  }
  return context.settings().isPaused ? 'paused' : undefined;
}

/**
 * Treats the directory as if it had just joined: missing files are fetched, and the directory's files replace no shared
 * version.
 */
export async function startOver(context: FolderContext): Promise<void> {
  const { tree, ledger, change } = context;
  // The files are forgotten before the directory is accepted, because afterwards missing files would count as deleted.
  for (const path of ledger.below('')) ledger.forget(path);
  await context.save();
  await change({ isRecovering: true });
  if (!tree.hasMarker()) {
    // The marker file gets a new name, so that the old disk is not accepted if it comes back.
    await change({ writer: drawWriter() });
    await tree.writeMarker(context.settings().writer, context.settings().ignoreRules);
  }
  ledger.generation.beginAnew();
  // The bin is inside the directory, so the bin must be read again too.
  await context.bin.list('', context.stop);
  await context.save();
}

/**
 * Lets the other devices' versions replace the files that were deleted or overwritten here. Files that are replaced go
 * to the bin.
 */
export async function undoLosses({ ledger, spares }: FolderContext, { losses }: Scanner) {
  // The spare copies of the lost files go to the bin first, because perhaps no other device has those files.
  await spares.moveToBin(new Set(losses.files()));
  losses.dropOutdated();
  for (const path of losses.vanished) ledger.forget(path);
  for (const { path, found, disk } of losses.overwritten.values()) {
    for (const gone of ledger.below(path)) ledger.forget(gone);
    ledger.hold(path, disk && { ...found, ...disk, vector: [] });
  }
}

/** [FOLD-29] Returns true if this device has the whole index, which alone tells which `.gitignore` files exist. */
function knowsIndex({ sources, backup, ledger }: FolderContext): boolean {
  if (sources.size > 0) return [...sources].some((it) => it.hasCaughtUp);
  return ledger.index.size > 0 || (backup?.isOn === true && backup.reading === 'done');
}

/** Loads the versions that each path has had, so that the next scan recognises old copies. */
export async function learnFormerVersions(context: FolderContext): Promise<void> {
  const { tree, ledger } = context;
  if (readdirSync(tree.root).length === 1) return;
  await recallHistory(context, true);
  // The scan must wait for the index, because old copies would otherwise count as the newest. A later pass tries again.
  const isBlind = context.backup?.isOn && context.backup.reading === 'coming';
  if (isBlind && context.sources.size === 0) throw new Problem('changing');
  if (context.gitignores && context.mayWrite() && !ledger.holdsAny && !knowsIndex(context))
    throw new Problem('changing');
  await context.save();
  for (const { changes } of await ledger.batches.history()) {
    for (const it of changes) if (it.kind !== 'deleted') ledger.former.add(it.path, it);
  }
}

/**
 * Fetches the replaced batches of the connected devices, for a limited time. With `awaitsDevice`, if no device is
 * connected, first waits for a device or the backup.
 */
export async function recallHistory(context: FolderContext, awaitsDevice: boolean): Promise<void> {
  const { sources, timing, stop } = context;
  const endMs = performance.now() + timing.recallMs;
  const until = async (holds: () => boolean) => {
    while (!holds() && performance.now() < endMs) await sleep(POLL_MS, undefined, { signal: stop });
  };
  const hasIndex = () =>
    sources.size > 0 || (context.backup?.isOn && context.backup.reading !== 'coming');
  await until(() => (hasIndex() || !awaitsDevice) && [...sources].every((it) => it.hasCaughtUp));
  const asked = new Set(sources);
  for (const source of asked) source.recall().then(() => asked.delete(source), context.fail);
  await until(() => [...asked].every((source) => !sources.has(source)));
}
