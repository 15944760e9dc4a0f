// `rockpool import`: adds what is missing on this device from a directory that `rockpool export` or a browser has made.

import { readdir, stat } from 'node:fs/promises';
import { join, relative, sep } from 'node:path';
import { command } from '@rockpool/cli';
import { type ImportReport, importInWords } from '@rockpool/client-core';
import type { LiveLine } from '../../cli/live-line.ts';
import { progressLine } from '../../cli/progress-line.ts';
import type { AgentTask } from '../../cli/with-agent.ts';
import { AGENT_OPTIONS, EXIT_CODES } from '../../cli/with-agent.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { type FileToSend, openFileToSend } from '../../platform/sending/file-to-send.ts';
import { ARCHIVE, IMPORTED_PATHS_MAX } from './requests.ts';
import { withDirectory } from './with-directory.ts';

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
  /** The file of the last slice, and where it begins. Later slices are never before it. */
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
