// [FOLD-12] What a folder does when its directory or the store may be from an earlier time, and when a person resumes it.

import { readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { FolderContext } from './folder-context.ts';
import { drawWriter } from './folder-settings.ts';
import { Problem } from './problem.ts';
import type { Scanner } from './scanner.ts';

/** Why a folder does nothing. */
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

/** Takes the directory as if it joined again: what it lacks is fetched, and its files replace nothing. */
export async function startOver(context: FolderContext): Promise<void> {
  const { tree, ledger, change } = context;
  // The files are forgotten before the directory is accepted, because afterwards missing files would count as deleted.
  for (const path of ledger.below('')) ledger.forget(path);
  await context.save();
  await change({ isRecovering: true });
  if (!tree.hasMarker()) {
    // The marker gets a new name, so that the old disk is not accepted if it comes back.
    await change({ writer: drawWriter() });
    await tree.writeMarker(context.settings().writer, context.settings().ignoreRules);
  }
  ledger.generation.beginAnew();
  // The bin is inside the directory, so it must be read again too.
  await context.bin.list('', context.stop);
  await context.save();
}

/** Lets the other devices' versions replace what was deleted or overwritten here. Files that are replaced go to the bin. */
export async function undoLosses({ ledger, spares }: FolderContext, { losses }: Scanner) {
  // No other device may have them.
  await spares.moveToBin(new Set(losses.files()));
  losses.dropOutdated();
  for (const path of losses.vanished) ledger.forget(path);
  for (const { path, found, disk } of losses.overwritten.values()) {
    for (const gone of ledger.below(path)) ledger.forget(gone);
    ledger.hold(path, disk && { ...found, ...disk, vector: [] });
  }
}

/** [FOLD-29] Only the whole index tells which `.gitignore` files there are. */
function knowsIndex({ sources, backup, ledger }: FolderContext): boolean {
  if (sources.size > 0) return [...sources].some((it) => it.hasCaughtUp);
  return ledger.index.size > 0 || (backup?.isOn === true && backup.reading === 'done');
}

/** Lets the next scan recognise old copies. */
export async function learnFormerVersions(context: FolderContext): Promise<void> {
  const { tree, ledger } = context;
  if (readdirSync(tree.root).length === 1) return;
  await recallHistory(context, true);
  // Without the index, old copies would count as the newest. A later turn tries again.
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
 * Fetches the replaced batches of the connected devices, for a limited time. With `awaitsDevice`, it first waits for a device
 * or the backup if none is connected.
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
