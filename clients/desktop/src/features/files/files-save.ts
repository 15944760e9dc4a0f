// Implements `rockpool files save` and `rockpool files show`.

import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { UsageError } from '@rockpool/cli';
import { showInFolder } from '@rockpool/system/show-in-folder';
import { AgentError } from '../../platform/agent-errors.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import type { ReceivedFile } from '../../platform/saving/received-file.ts';
import { copySlices } from '../../platform/saving/save-file.ts';
import { membersOf, partAt, savePart } from '../../platform/saving/save-part.ts';
import { removeLeftovers } from '../../platform/saving/temporary-files.ts';
import { FileSaver } from './file-saver.ts';
import type { ListedFile } from './file-types.ts';
import { download, type FilesAction, type FilesTask, fileNamed } from './files-action.ts';
import { listOf } from './requests.ts';
import { trackSaved, withReceivedFile } from './save-received.ts';

export const saveAction: FilesAction = ([choice = '', ...more], { into, json }) => {
  const isPrinted = more.at(-1) === '-' || into === '-';
  const [inside, surplus] = more.at(-1) === '-' ? more.slice(0, -1) : more;
  if (surplus !== undefined) throw new UsageError('rockpool files save takes one path in a folder');
  if (isPrinted && (json || (into ?? '-') !== '-')) {
    throw new UsageError('- writes the file to standard output, so leave out --json and --into');
  }
  return async (task) => {
    const file = await fileNamed(task, choice);
    const directory = isPrinted ? undefined : (into ?? '.');
    if (directory !== undefined) await removeLeftovers(directory);
    if (inside !== undefined) return saveInside(task, file, inside, directory);
    const ready = await download(task, file);
    if (directory === undefined)
      return withReceivedFile(task.agent, ready, (it) => print(task, it));
    await new FileSaver(task, task.line, directory, task.json).save(ready);
  };
};

/** Saves the path `inside` from a received folder. Writes to standard output if `directory` is undefined. */
async function saveInside(task: FilesTask, file: ListedFile, inside: string, directory?: string) {
  const { agent, line, json } = task;
  if (file.files === undefined) {
    throw new AgentError(
      'FOLDER_PATH_UNKNOWN',
      `${file.name} is no folder; --into DIR says where to save it.`,
    );
  }
  await withReceivedFile(agent, { ...file, isEarly: true }, async (archive) => {
    const part = partAt(await membersOf(archive), inside);
    if (directory === undefined) {
      if ('file' in part) return print(task, part.file);
      throw new AgentError('FOLDER_PATH_UNKNOWN', `${inside} is a folder; save it without -.`);
    }
    const { pool, entry, from, isWhisper } = file;
    const { name, size } = part;
    const ready = { pool, entry, name, size, from: from.name, ...(isWhisper && { isWhisper }) };
    await new FileSaver(task, line, directory, json).save(ready, async (options) => {
      const saved = await savePart(archive, part, options);
      await trackSaved(agent, file, saved.path, { isOnlyNoted: true });
      return saved;
    });
  });
}

/** Refuses to write to a terminal, because a file from other people could contain escape sequences. */
async function print(
  { context, line, signal }: FilesTask,
  file: Pick<ReceivedFile, 'size' | 'read'>,
) {
  const { write, interactive } = context.terminal;
  if (write === undefined || interactive) {
    throw new UsageError('- does not write to a terminal: add | less or > FILE');
  }
  line.hide();
  await copySlices(file, write, { signal });
}

export const showAction: FilesAction =
  ([choice = '']) =>
  async (task) => {
    const { pool, entry, name } = await fileNamed(task, choice);
    const history = await listOf(task.agent, { of: 'history', pool: pool.id });
    const path = history.findLast((it) => it.isThisDevice && it.entry === entry)?.savedAs;
    if (path === undefined || !existsSync(path))
      throw new AgentError('FILE_NOT_SAVED', path ?? name);
    await showInFolder(path, task.context.env).catch((cause) => {
      throw new AgentError('FILE_MANAGER_MISSING', `It is in ${dirname(path)}.`, { cause });
    });
    task.line.printResult(
      task.json ? jsonLine({ event: 'shown', pool, entry, path }) : plainLine(path),
    );
  };
