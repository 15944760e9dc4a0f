// Defines the options and helpers that all `rockpool files` actions share, and the actions that start, pause and delete
// downloads and offers.

import type { CommandContext, OptionValues } from '@rockpool/cli';
import type { AgentProgress } from '../../agent/control-messages.ts';
import { askPerson } from '../../cli/ask-person.ts';
import type { LiveLine } from '../../cli/live-line.ts';
import { progressLine } from '../../cli/progress-line.ts';
import { AGENT_OPTIONS, type AgentTask } from '../../cli/with-agent.ts';
import { failureOf } from '../../platform/failure.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { BACKUP } from '../backup/requests.ts';
import type { FILE_ACTIONS, ListedFile } from './file-types.ts';
import { FILES } from './requests.ts';

export const FILES_OPTIONS = {
  from: { value: 'POOL', help: 'only the files of this pool; me: of My devices' },
  'no-wait': { help: 'do not wait until the download is complete' },
  remove: { help: 'the file may be deleted to make room again' },
  yes: { help: 'do not ask before deleting a last copy' },
  into: {
    value: 'DIR',
    help: 'the directory to save in (default: the current one); with --free, last copies move there',
  },
  limit: {
    value: 'SIZE',
    help: 'beyond this size, such as 20GB, the oldest spare copies are deleted; or none',
  },
  free: {
    value: 'SIZE',
    help: 'delete the oldest files that another device keeps until this much is freed; or all',
  },
  sent: {
    help: 'with --free: also files that you have sent and another device has, although that one may delete its copy too',
  },
  'last-copies': { help: 'list the files that could be gone for everybody without this device' },
  'ask-above': {
    value: 'SIZE',
    help: 'larger files come only on request; or none; with --pool also default',
  },
  pool: { value: 'POOL', help: 'the pool for --free and --ask-above' },
  for: {
    value: 'TIME',
    help: 'how long the link works, such as 30m, 12h or 7d (default: 1d; at most 30d)',
  },
  once: { help: 'the link works for one download' },
  'in-place': { help: 'the agent makes no copy of a path with 4 MiB or more' },
  ...AGENT_OPTIONS,
} as const;

export type FilesOptions = OptionValues<typeof FILES_OPTIONS>;

export interface FilesTask extends AgentTask {
  readonly context: CommandContext;
  readonly line: LiveLine;
  /** The pool that --from or --pool names. */
  readonly source: { readonly pool?: string };
  readonly json: boolean;
}

/**
 * An action checks its arguments and throws UsageError before the agent is contacted. It returns the function to run
 * once the agent is connected.
 */
export type FilesAction = (
  given: readonly string[],
  options: FilesOptions,
) => (task: FilesTask) => Promise<void>;

/** Finds a file by its id or name. Throws FILE_UNKNOWN or FILE_AMBIGUOUS. */
export async function fileNamed({ agent, source }: FilesTask, choice: string): Promise<ListedFile> {
  return await agent.request(FILES.findFile, { choice, ...source });
}

/** Prints `event` if --json was given, and `sentence` otherwise. */
export function report({ line, json }: FilesTask, event: object, sentence: string): void {
  line.hide();
  if (json) line.printResult(jsonLine(event));
  else line.printMessage(plainLine(sentence));
}

/**
 * Prints one event per item if --json was given. Otherwise prints the table, or the message `words.none` if there are
 * no items.
 */
export function printList<T extends object>(
  { line, json }: FilesTask,
  items: readonly T[],
  words: { readonly event: string; readonly none: string; table(items: readonly T[]): string },
): void {
  if (json) for (const item of items) line.printResult(jsonLine({ event: words.event, ...item }));
  else if (items.length === 0) line.printMessage(words.none);
  else line.printResult(words.table(items));
}

type Change = (typeof FILE_ACTIONS)[number];

/** Maps each action to the name of its JSON event and the text that is printed after the file's name. */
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
    // All files are looked up first, so that no file is changed if any id is wrong.
    const files = new Map<string, ListedFile>();
    for (const choice of choices) {
      const file = await fileNamed(task, choice);
      files.set(file.entry, file);
    }
    for (const file of files.values()) {
      const isDone = await change(task, action, file, given.yes === true);
      if (!isDone) task.line.printMessage(plainLine(`${file.name} stays.`));
      else if (!waits) reportOn(task, file, RESULTS[action]);
    }
    for (const file of waits ? files.values() : []) {
      await download(task, file);
      reportOn(task, file, ['received', 'is here; `rockpool files save` saves it.']);
    }
  };
}

/** Applies the action to the file. Returns false if the person declines to delete a last copy. */
async function change(
  { agent, context, signal }: FilesTask,
  action: Change,
  file: ListedFile,
  yes: boolean,
) {
  const input = { action, pool: file.pool.id, entry: file.entry };
  if (action === 'delete') {
    try {
      await agent.request(FILES.changeFile, { ...input, keepsLastCopy: true });
      return true;
    } catch (error) {
      if (failureOf(error)?.code !== 'FILE_LAST_COPY') throw error;
    }
    const { isOn } = await agent.request(BACKUP.backup, { pool: file.pool.id });
    const backup = isOn ? " The pool's backup may have it, but a server can lose it." : '';
    const question = `This may be the last copy of ${file.name}; \`rockpool files save ${file.shortId}\` saves it.${backup} Delete it?`;
    if (!(await askPerson(context.terminal, question, { yes, signal }))) return false;
  }
  await agent.request(FILES.changeFile, input);
  return true;
}

function reportOn(task: FilesTask, file: ListedFile, [event, words]: readonly [string, string]) {
  const { pool, entry, shortId, name } = file;
  report(task, { event, pool, entry, shortId, name }, `${name} ${words}`);
}

/** Waits until the agent has downloaded the whole file. */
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
