// `rockpool export` writes all pools to a directory. `rockpool import` adds what this device lacks from such a
// directory, or from a browser's export.

import { mkdir, readdir, rmdir } from 'node:fs/promises';
import type { CommandInput } from '@rockpool/cli';
import { command, UsageError } from '@rockpool/cli';
import { bytesInWords, importInWords } from '@rockpool/client-core/for-commands';
import { keepOthersOut } from '@rockpool/system/directories';
import { LiveLine } from '../../cli/live-line.ts';
import { progressLine } from '../../cli/progress-line.ts';
import type { AgentTask } from '../../cli/with-agent.ts';
import { AGENT_OPTIONS, EXIT_CODES, withAgent } from '../../cli/with-agent.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { saveError } from '../../platform/saving/save-file.ts';
import { DIRECTORY_MODE, importFrom, writeExport } from './directories.ts';

export const exportCommand = command({
  name: 'export',
  summary: 'writes all your messages and files to a directory',
  forms: ['DIR'],
  about: [
    'Makes a folder for each pool: messages.html to read, messages.json for programs, the files, and',
    'history.rockpool, from which "rockpool import" or a browser restores everything on another device of yours.',
    'Nothing of it is encrypted, and only your user may read it. DIR must be new or empty.',
  ].join('\n'),
  options: AGENT_OPTIONS,
  notes: EXIT_CODES,
  run: (context) =>
    withDirectory(context, {
      command: 'export',
      event: 'exported',
      run: async (task, directory, line) => {
        const isNew = await ensureEmptyDirectory(directory);
        try {
          const onSize = (size: number) =>
            line.printMessage(`Exporting about ${bytesInWords(size)}`);
          const onProgress = progressOn(line, 'writing');
          return {
            directory,
            bytes: await writeExport({ ...task, onSize, onProgress }, directory),
          };
        } catch (error) {
          // `rmdir` fails if something was written already. That is intended, because the person may want to see those files.
          if (isNew) await rmdir(directory).catch(() => {});
          throw error;
        }
      },
      inWords: ({ directory, bytes }) => `Exported ${bytesInWords(bytes)} to ${directory}.`,
      unfinished: (directory) => `${directory} is incomplete. Delete it.`,
    }),
});

/** Creates the directory if necessary, and throws if it is not empty. Returns true if the directory did not exist before. */
async function ensureEmptyDirectory(directory: string): Promise<boolean> {
  try {
    const made = await mkdir(directory, { recursive: true, mode: DIRECTORY_MODE });
    if ((await readdir(directory)).length === 0) {
      await keepOthersOut(directory);
      return made !== undefined;
    }
  } catch (error) {
    throw saveError(error, directory);
  }
  throw new UsageError(`${directory} is not empty; name a new directory`);
}

export const importCommand = command({
  name: 'import',
  summary: 'restores messages and files from an export',
  forms: ['DIR'],
  about: [
    'DIR is a directory that "rockpool export" has made, or the unpacked ZIP file of a browser. Adds what this',
    'device lacks in pools of which you are a member.',
  ].join('\n'),
  options: AGENT_OPTIONS,
  notes: EXIT_CODES,
  run: (context) =>
    withDirectory(context, {
      command: 'import',
      event: 'imported',
      run: (task, directory, line) =>
        importFrom({ ...task, onProgress: progressOn(line, 'reading') }, directory),
      inWords: importInWords,
      unfinished: () => 'Run the command again to import the rest.',
    }),
});

function progressOn(line: LiveLine, doing: 'writing' | 'reading') {
  return (bytes: number, size: number, name: string) =>
    line.show(progressLine({ name, size, bytes, bytesPerSecond: 0 }, line.columns, doing));
}

interface DirectoryTask<T extends object> {
  readonly command: string;
  /** The event name under which --json prints the result. */
  readonly event: string;
  run(task: AgentTask, directory: string, line: LiveLine): Promise<T>;
  inWords(result: T): string;
  /** Returns the message to print if the command is interrupted. */
  unfinished(directory: string): string;
}

function withDirectory<T extends object>(
  context: CommandInput<typeof AGENT_OPTIONS>,
  { command, event, run, inWords, unfinished }: DirectoryTask<T>,
): Promise<number> {
  const { options, positionals } = context;
  const [directory] = positionals;
  if (directory === undefined || positionals.length > 1) {
    throw new UsageError(`rockpool ${command} takes DIR`);
  }
  const line = new LiveLine(context.terminal);
  const runAndTell = async (task: AgentTask) => {
    const result = await run(task, directory, line).finally(() => line.hide());
    if (options.json === true) line.printResult(jsonLine({ event, ...result }));
    else line.printMessage(plainLine(inWords(result)));
  };
  return withAgent(context, options, runAndTell, () => unfinished(directory));
}
