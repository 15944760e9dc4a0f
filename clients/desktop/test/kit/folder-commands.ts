// For the random test: what people tell their agents.

import { giveUp } from '../../src/features/shared-folders/folder-past.ts';
import {
  type FolderTask,
  freeFiles,
  requireRunning,
  want,
} from '../../src/features/shared-folders/folder-waits.ts';
import { recallHistory } from '../../src/features/shared-folders/recovery.ts';
import { applyRewound, rewoundTo } from '../../src/features/shared-folders/rewind.ts';
import { labelsOf, nameIn } from './folder-contents.ts';
import { presentPath } from './folder-edits.ts';
import type { Step } from './folder-run.ts';

/** The person interrupts a command that waits longer. */
const PATIENCE_MS = 400;
const NEED_A_DECISION = ['missing', 'setBack', 'emptied'];

/** A command may be refused or interrupted, or meet a disk that fails. Any other error ends the test. */
async function command(step: Step, text: string, act: () => Promise<unknown>): Promise<void> {
  const { run, device } = step;
  run.note(device, text);
  try {
    await act();
  } catch (error) {
    if (!(error instanceof Error && ('code' in error || 'reason' in error))) throw error;
    run.note(device, `that fails: ${error.message}`);
  }
}

function onFolder(step: Step, text: string, act: (task: FolderTask) => Promise<unknown>) {
  if (!step.device.hasFolder) return;
  const { folders, folder } = step.device;
  return command(step, text, () =>
    act({ folders, folder, gone: AbortSignal.timeout(PATIENCE_MS) }),
  );
}

export async function leave(step: Step): Promise<void> {
  step.run.hasForgotten = true;
  await onFolder(step, 'leaves', ({ folders, folder }) => folders.leave(folder));
}

export async function pause(step: Step): Promise<void> {
  await onFolder(step, 'pauses', ({ folder }) => folder.change({ isPaused: true }));
}

/** Does what the state asks of a person. */
export async function attend(step: Step): Promise<void> {
  const { device, dice } = step;
  if (!device.isRunning) return;
  if (!device.hasFolder) {
    await command(step, 'joins', () => device.join({ isRecovering: true }));
  } else if (device.state === 'paused') {
    await onFolder(step, 'ends the pause', async ({ folder }) => {
      await folder.change({ isPaused: false });
      await folder.scanNow();
    });
  } else if (NEED_A_DECISION.includes(device.state)) {
    await resume(step, device.state !== 'missing' && dice.below(4) === 0 ? 'delete' : 'fetch');
  }
}

async function resume(step: Step, how: 'fetch' | 'delete'): Promise<void> {
  const { run, device } = step;
  const [labels, { state, folder }] = [labelsOf(device.root), device];
  const here = new Set(Object.values(labels).map(nameIn));
  for (const [path, held] of folder.context.ledger.allHeld()) {
    const [known, found] = [nameIn(run.contents.labelOf(held)), nameIn(labels[path])];
    // `--send` deletes what the disk has lost. `--fetch` moves to the bin what has overwritten files.
    if (how === 'delete' && !here.has(known)) run.contents.release(known);
    const isUndone = how === 'fetch' && state === 'emptied';
    if (isUndone && found !== known) run.contents.release(found);
  }
  run.hasForgotten = true;
  await onFolder(step, `is ${state}, and resumes with ${how}`, () => folder.resume(how));
}

export async function free(step: Step): Promise<void> {
  const path = step.dice.below(3) === 0 ? '' : presentPath(step);
  const done = step.run.claims.touch(step.device, path);
  await onFolder(step, `frees "${path}"`, async (task) => {
    step.run.note(step.device, JSON.stringify(await freeFiles(task, path)));
  });
  done();
}

export async function get(step: Step, path = presentPath(step)): Promise<void> {
  const done = step.run.claims.touch(step.device, path);
  await onFolder(step, `gets "${path}"`, (task) => want(task, path));
  done();
}

/** `restore --as-of`, in its parts: the test must know which versions it replaces. */
export async function rewind(step: Step): Promise<void> {
  const { run, dice } = step;
  const [top, agoMs] = [dice.below(2) === 0 ? '' : presentPath(step), dice.below(500)];
  await onFolder(step, `restores "${top}" as of ${agoMs} ms ago`, async (task) => {
    const { folder } = task;
    const { ledger, clock } = folder.context;
    requireRunning(task);
    await folder.scanNow();
    await recallHistory(folder.context, false);
    const timeMs = clock.nowMs() - agoMs;
    const rewound = await rewoundTo(folder.context, await ledger.batches.history(), {
      top,
      timeMs,
    });
    await folder.enqueue(() => {
      for (const { change } of rewound.filter(({ isAvailable }) => isAvailable))
        run.contents.release(run.contents.labelOf(ledger.index.versions(change.path)[0]));
      run.hasForgotten = true;
      return applyRewound(folder.context, rewound);
    });
  });
}

export async function giveUpAll(step: Step): Promise<void> {
  await onFolder(step, 'gives up', async (task) => {
    step.run.note(step.device, JSON.stringify(await giveUp(task, '')));
  });
}
