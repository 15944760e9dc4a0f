// `rockpool files list` and `rockpool files history`.

import { bytesInWords, countInWords, pathInWords } from '@rockpool/client-core';
import { localTime } from '../../cli/local-time.ts';
import { textTable } from '../../cli/text-table.ts';
import { membersOf } from '../../platform/saving/save-part.ts';
import type { FileState, ListedFile, ListedTransfer } from './file-types.ts';
import { type FilesAction, type FilesTask, fileNamed, printList } from './files-action.ts';
import { listOf } from './requests.ts';
import { withReceivedFile } from './save-received.ts';

const STATE_WORDS: Readonly<Record<FileState, string>> = {
  here: 'here',
  original: 'original',
  receiving: 'receiving',
  waiting: 'waiting',
  onRequest: 'on request',
  paused: 'paused',
  failed: 'failed',
  originalLost: 'original lost',
};

export const listAction: FilesAction =
  ([choice]) =>
  async (task) => {
    const one = choice === undefined ? undefined : await fileNamed(task, choice);
    if (one?.files !== undefined) return listFolder(task, one);
    const files = one ? [one] : await listOf(task.agent, { of: 'files', ...task.source });
    printList(task, files, { event: 'file', none: 'There are no files yet.', table: fileTable });
  };

function fileTable(files: readonly ListedFile[]): string {
  return textTable(
    ['id', 'pool', 'from', 'size', 'state', 'also with', 'name'],
    files.map((file) => [
      file.shortId,
      file.pool.name,
      file.from.name,
      bytesInWords(file.size),
      stateInWords(file),
      file.holders.join(', ') || '-',
      file.files === undefined
        ? file.name
        : `${file.name}/ (${countInWords(file.files, 'file', 'files')})`,
    ]),
  );
}

function stateInWords({ state, bytes, size, isKept, isUnsent, isWhisper }: ListedFile): string {
  const part = bytes > 0 && bytes < size ? ` ${Math.floor((bytes / size) * 100)} %` : '';
  const marks = [isKept && 'kept', isUnsent && 'unsent', isWhisper && 'whisper'];
  return [STATE_WORDS[state] + part, ...marks].filter(Boolean).join(', ');
}

/** Downloads only the end of the archive, which lists the contents. */
async function listFolder(task: FilesTask, folder: ListedFile): Promise<void> {
  const members = await withReceivedFile(task.agent, { ...folder, isEarly: true }, membersOf);
  const items = members.map(({ path, kind, size, modifiedMs }) => {
    return { path: pathInWords(path), kind, size, modifiedMs };
  });
  const rowOf = ({ path, kind, size, modifiedMs }: (typeof items)[number]) =>
    kind === 'folder'
      ? ['', localTime(modifiedMs), `${path}/`]
      : [bytesInWords(size), localTime(modifiedMs), path];
  printList(task, items, {
    event: 'member',
    none: 'The folder is empty.',
    table: () => textTable(['size', 'changed', 'path'], items.map(rowOf)),
  });
}

export const historyAction: FilesAction = () => async (task) => {
  const transfers = await listOf(task.agent, { of: 'history', ...task.source });
  const titles = ['time', '', 'name', 'size', 'pool', 'who', 'speed', 'device', 'saved as'];
  printList(task, transfers, {
    event: 'transfer',
    none: 'Nothing was sent or received yet.',
    table: () => textTable(titles, transfers.map(transferRow)),
  });
};

function transferRow(transfer: ListedTransfer): readonly string[] {
  const { people = [], bytesPerSecond = 0, device, isThisDevice } = transfer;
  return [
    localTime(transfer.timeMs),
    transfer.direction,
    transfer.name,
    bytesInWords(transfer.size),
    transfer.pool.name,
    people.join(', ') || '-',
    bytesPerSecond > 0 ? `${bytesInWords(bytesPerSecond)}/s` : '-',
    isThisDevice ? 'this one' : device.name,
    transfer.savedAs ?? '',
  ];
}
