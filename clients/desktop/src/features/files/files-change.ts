// The actions of `rockpool files` that start, stop and delete downloads and offers.

import type { AgentProgress } from '../../agent/control-messages.ts';
import { progressLine } from '../../cli/progress-line.ts';
import { plainLine } from '../../platform/plain-text.ts';
import type { FILE_ACTIONS, ListedFile } from './file-types.ts';
import {
  type FilesAction,
  type FilesOptions,
  type FilesTask,
  fileNamed,
  report,
} from './files-action.ts';
import { FILES } from './requests.ts';

type Change = (typeof FILE_ACTIONS)[number];

/** The event, and what follows the name of the file. */
const RESULTS: Readonly<Record<Change, readonly [event: string, words: string]>> = {
  get: ['requested', 'is requested.'],
  pause: ['paused', 'is paused; `rockpool files get` continues.'],
  delete: ['deleted', 'is deleted from the agent; saved files and originals stay.'],
  keep: ['kept', 'is kept on this device.'],
  unkeep: ['notKept', 'may be deleted to make room.'],
  retract: ['retracted', 'is retracted; other devices delete it when they learn of that.'],
};

function changeAction(changeFor: (options: FilesOptions) => Change): FilesAction {
  return (choices, given) => async (task) => {
    const action = changeFor(given);
    const waits = action === 'get' && !given['no-wait'];
    // Finds all files first, so that one wrong id changes nothing.
    const files = new Map<string, ListedFile>();
    for (const choice of choices) {
      const file = await fileNamed(task, choice);
      files.set(file.entry, file);
    }
    for (const file of files.values()) {
      await task.agent.request(FILES.changeFile, {
        action,
        pool: file.pool.id,
        entry: file.entry,
      });
      if (!waits) reportOn(task, file, RESULTS[action]);
    }
    for (const file of waits ? files.values() : []) {
      await download(task, file);
      reportOn(task, file, ['received', 'is here; `rockpool files save` saves it.']);
    }
  };
}

function reportOn(task: FilesTask, file: ListedFile, [event, words]: readonly [string, string]) {
  const { pool, entry, shortId, name } = file;
  report(task, { event, pool, entry, shortId, name }, `${name} ${words}`);
}

/** Waits until the agent has all of the file. */
export function download({ agent, line }: FilesTask, { pool, entry, name }: ListedFile) {
  let hasWarned = false;
  const onProgress = (progress: AgentProgress) => {
    line.show(progressLine({ ...progress, name }, line.columns));
    if (progress.online > 0 || hasWarned) return;
    hasWarned = true;
    const later = 'The agent downloads it later, even if you stop this command with Ctrl-C.';
    line.printMessage(plainLine(`Nobody who could have ${name} is online. ${later}`));
  };
  return agent.request(FILES.file, { pool: pool.id, message: entry }, { onProgress });
}

export const CHANGE_ACTIONS = {
  get: changeAction(() => 'get'),
  pause: changeAction(() => 'pause'),
  delete: changeAction(() => 'delete'),
  keep: changeAction(({ remove }) => (remove ? 'unkeep' : 'keep')),
  retract: changeAction(() => 'retract'),
};
