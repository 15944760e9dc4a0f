// `rockpool export` writes all pools to a directory. `rockpool import` adds what this device lacks from such a directory, or from
// one that a browser has made.

import { mkdir, open, readdir, rmdir, stat } from 'node:fs/promises';
import { dirname, join, relative, sep } from 'node:path';
import type { CommandInput } from '@rockpool/cli';
import { command, UsageError } from '@rockpool/cli';
import { bytesInWords, type ImportReport, importInWords } from '@rockpool/client-core';
import { keepOthersOut } from '@rockpool/system/directories';
import { LiveLine } from '../../cli/live-line.ts';
import { progressLine } from '../../cli/progress-line.ts';
import type { AgentTask } from '../../cli/with-agent.ts';
import { AGENT_OPTIONS, EXIT_CODES, withAgent } from '../../cli/with-agent.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { saveError, writeAll } from '../../platform/saving/save-file.ts';
import { type FileToSend, openFileToSend } from '../../platform/sending/file-to-send.ts';
import { ARCHIVE, IMPORTED_PATHS_MAX } from './requests.ts';

/** An export has everything in readable form, also whispers, so it is as private as the data directory. */
const DIRECTORY_MODE = 0o700;
const FILE_MODE = 0o600;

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
        const isNew = await makeEmpty(directory);
        try {
          return { directory, bytes: await writeExport(task, directory, line) };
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

/** True if the directory did not exist. */
async function makeEmpty(directory: string): Promise<boolean> {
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

/** Resolves to the number of bytes. */
async function writeExport(
  { agent, signal }: AgentTask,
  directory: string,
  line: LiveLine,
): Promise<number> {
  const { bytes: size } = await agent.request(ARCHIVE.export, {});
  line.printMessage(`Exporting about ${bytesInWords(size)}`);
  let bytes = 0;
  for (;;) {
    const name = await agent.request(ARCHIVE.exportFile, {});
    if (name === null) return bytes;
    const path = join(directory, name);
    try {
      await mkdir(dirname(path), { recursive: true, mode: DIRECTORY_MODE });
      const file = await open(path, 'wx', FILE_MODE);
      try {
        for (;;) {
          signal.throwIfAborted();
          const slice = await agent.request(ARCHIVE.exportSlice, {});
          if (slice.length === 0) break;
          await writeAll(file, slice);
          bytes += slice.length;
          const progress = { name, size: Math.max(size, bytes), bytes, bytesPerSecond: 0 };
          line.show(progressLine(progress, line.columns, 'writing'));
        }
      } finally {
        await file.close();
      }
    } catch (error) {
      throw saveError(error, path);
    }
  }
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
      run: importFrom,
      inWords: importInWords,
      unfinished: () => 'Run the command again to import the rest.',
    }),
});

interface FoundFile {
  readonly path: string;
  readonly size: number;
}

async function importFrom(
  { agent }: AgentTask,
  directory: string,
  line: LiveLine,
): Promise<ImportReport> {
  const files = await filesIn(directory);
  for (let at = 0; at < files.length; at += IMPORTED_PATHS_MAX) {
    await agent.request(ARCHIVE.importFiles, { files: files.slice(at, at + IMPORTED_PATHS_MAX) });
  }
  const size = files.reduce((sum, file) => sum + file.size, 0);
  const reader = new JoinedFiles(directory, files);
  const read = async (offset: number, length: number) => {
    const progress = { name: directory, size, bytes: offset, bytesPerSecond: 0 };
    line.show(progressLine(progress, line.columns, 'reading'));
    return reader.read(offset, length);
  };
  try {
    return await agent.request(ARCHIVE.import, {}, { read });
  } finally {
    await reader.close();
  }
}

async function filesIn(directory: string): Promise<readonly FoundFile[]> {
  try {
    const found = await readdir(directory, { recursive: true, withFileTypes: true });
    const files: FoundFile[] = [];
    for (const entry of found.filter((it) => it.isFile())) {
      const path = join(entry.parentPath, entry.name);
      const { size } = await stat(path);
      files.push({ path: relative(directory, path).split(sep).join('/'), size });
    }
    return files;
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? String(error.code) : 'unreadable';
    throw new AgentError('IMPORT_UNREADABLE', `${directory}: ${code}`, { cause: error });
  }
}

/** Reads the files as if they were one. */
class JoinedFiles {
  readonly #directory: string;
  readonly #files: readonly FoundFile[];
  #open: { readonly index: number; readonly file: FileToSend } | undefined;
  /** The file of the last slice, and its offset. The search for the next slice starts there, unless that slice lies before it. */
  #index = 0;
  #start = 0;

  constructor(directory: string, files: readonly FoundFile[]) {
    this.#directory = directory;
    this.#files = files;
  }

  async read(offset: number, length: number) {
    if (offset < this.#start) this.#index = this.#start = 0;
    for (;;) {
      const { size } = this.#files[this.#index] ?? { size: Number.POSITIVE_INFINITY };
      if (offset < this.#start + size) break;
      this.#start += size;
      this.#index++;
    }
    const found = this.#files[this.#index];
    if (found === undefined) return undefined;
    if (this.#open?.index !== this.#index) {
      await this.close();
      const path = join(this.#directory, found.path);
      const file = await openFileToSend({ path, location: path });
      this.#open = { index: this.#index, file };
    }
    return this.#open.file.read(offset - this.#start, length);
  }

  async close(): Promise<void> {
    await this.#open?.file.close();
    this.#open = undefined;
  }
}

interface DirectoryTask<T extends object> {
  readonly command: string;
  /** The name of the result with --json. */
  readonly event: string;
  run(task: AgentTask, directory: string, line: LiveLine): Promise<T>;
  inWords(result: T): string;
  /** Printed if the command is interrupted. */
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
