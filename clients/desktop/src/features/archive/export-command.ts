// `rockpool export`: writes all pools to a directory.

import { mkdir, open, readdir, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { command, UsageError } from '@rockpool/cli';
import { bytesInWords } from '@rockpool/client-core';
import type { LiveLine } from '../../cli/live-line.ts';
import { progressLine } from '../../cli/progress-line.ts';
import type { AgentTask } from '../../cli/with-agent.ts';
import { AGENT_OPTIONS, EXIT_CODES } from '../../cli/with-agent.ts';
import { saveError, writeAll } from '../../platform/saving/save-file.ts';
import { ARCHIVE } from './requests.ts';
import { withDirectory } from './with-directory.ts';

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
          // Fails if something was written already, which the person may want to see.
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
    if ((await readdir(directory)).length === 0) return made !== undefined;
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
