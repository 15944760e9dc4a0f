// [FOLD-12] What a folder does when its directory or the store may be from an earlier time, and when a person resumes it.

import { readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { FolderParts } from './folder-parts.ts';
import { drawWriter } from './folder-settings.ts';
import { Problem } from './problem.ts';
import type { Scanner } from './scanner.ts';

/** Why a folder does nothing. */
export type Halt = 'missing' | 'setBack' | 'paused';

const POLL_MS = 10;

/** Returns undefined if the folder can work. Repairs the states that need no decision by the person. */
export async function findHalt(parts: FolderParts): Promise<Halt | undefined> {
  const { tree, ledger } = parts;
  if (!tree.hasMarker()) return 'missing';
  const continuity = ledger.generation.continuity();
  if (continuity === 'setBack') return continuity;
  if (continuity === 'doubtful') await parts.change({ isRecovering: true });
  if (continuity !== 'unbroken') {
    ledger.generation.beginAnew();
    await parts.save();
  }
  return parts.settings().isPaused ? 'paused' : undefined;
}

/** Takes the directory as if it joined again: what it lacks is fetched, and its files replace nothing. */
export async function startOver(parts: FolderParts): Promise<void> {
  const { tree, ledger, change } = parts;
  // The files are forgotten before the directory is accepted, because afterwards missing files would count as deleted.
  for (const path of ledger.below('')) ledger.forget(path);
  await parts.save();
  await change({ isRecovering: true });
  if (!tree.hasMarker()) {
    // The marker gets a new name, so that the old disk is not accepted if it comes back.
    await change({ writer: drawWriter() });
    await tree.writeMarker(parts.settings().writer, parts.settings().ignoreRules);
  }
  ledger.generation.beginAnew();
  // The bin is inside the directory, so it must be read again too.
  await parts.bin.list('', parts.stop);
  await parts.save();
}

/** Lets the other devices' versions replace what was deleted or overwritten here. Files that are replaced go to the bin. */
export async function undoLosses({ ledger, spares }: FolderParts, { losses }: Scanner) {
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
function knowsIndex({ sources, backup, ledger }: FolderParts): boolean {
  if (sources.size > 0) return [...sources].some((it) => it.hasCaughtUp);
  return ledger.index.size > 0 || (backup?.isOn === true && backup.reading === 'done');
}

/** Lets the next scan recognise old copies. */
export async function learnFormerVersions(parts: FolderParts): Promise<void> {
  const { tree, ledger } = parts;
  if (readdirSync(tree.root).length === 1) return;
  await recallHistory(parts, true);
  // Without the index, old copies would count as the newest. A later turn tries again.
  const isBlind = parts.backup?.isOn && parts.backup.reading === 'coming';
  if (isBlind && parts.sources.size === 0) throw new Problem('changing');
  if (parts.gitignores && parts.mayWrite() && !ledger.holdsAny && !knowsIndex(parts))
    throw new Problem('changing');
  await parts.save();
  for (const { changes } of await ledger.batches.history()) {
    for (const it of changes) if (it.kind !== 'deleted') ledger.former.add(it.path, it);
  }
}

/**
 * Fetches the replaced batches of the connected devices, for a limited time. With `awaitsDevice`, it first waits for a device
 * or the backup if none is connected.
 */
export async function recallHistory(parts: FolderParts, awaitsDevice: boolean): Promise<void> {
  const { sources, timing, stop } = parts;
  const endMs = performance.now() + timing.recallMs;
  const until = async (holds: () => boolean) => {
    while (!holds() && performance.now() < endMs) await sleep(POLL_MS, undefined, { signal: stop });
  };
  const hasIndex = () =>
    sources.size > 0 || (parts.backup?.isOn && parts.backup.reading !== 'coming');
  await until(() => (hasIndex() || !awaitsDevice) && [...sources].every((it) => it.hasCaughtUp));
  const asked = new Set(sources);
  for (const source of asked) source.recall().then(() => asked.delete(source), parts.fail);
  await until(() => [...asked].every((source) => !sources.has(source)));
}
