// Implements `rockpool files list`, `history` and `cache`, which show the files that this device has and the space that
// they use.

import { parseSize, UsageError } from '@rockpool/cli';
import { bytesInWords, countInWords } from '@rockpool/client-core/for-commands';
import { pathInWords } from '@rockpool/client-core/for-file-commands';
import { localTime } from '../../cli/local-time.ts';
import { textTable } from '../../cli/text-table.ts';
import { jsonLine } from '../../platform/plain-text.ts';
import { membersOf } from '../../platform/saving/save-part.ts';
import type { CacheUse, FileState, ListedFile, ListedTransfer, PoolUse } from './file-types.ts';
import { type FilesAction, type FilesTask, fileNamed, printList } from './files-action.ts';
import { listLastCopies, moveLastCopies } from './files-last-copies.ts';
import { FILES, listOf } from './requests.ts';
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

/** Lists a folder's contents. Only the end of the folder's archive is downloaded, because the list is stored there. */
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

const NO_LIMIT = Number.MAX_SAFE_INTEGER;

export const cacheAction: FilesAction = (
  _,
  { limit, free, sent, into, 'ask-above': ask, 'last-copies': isListed, from, pool = from },
) => {
  if (pool !== undefined && limit !== undefined) {
    throw new UsageError('--limit applies to all pools together, so leave out --pool');
  }
  if (into !== undefined && free === undefined) throw new UsageError('--into needs --free');
  if (sent && free === undefined) throw new UsageError('--sent needs --free');
  const changes = {
    ...(sent && { withSent: true }),
    ...(limit !== undefined && { limitBytes: sizeOf('--limit', limit, 'none') }),
    ...(free !== undefined && { freeBytes: sizeOf('--free', free, 'all') }),
    ...(ask !== undefined && {
      askAboveBytes: ask === 'default' && pool ? null : sizeOf('--ask-above', ask, 'none'),
    }),
  };
  return async (task) => {
    const { agent, source, line, json } = task;
    let use = await agent.request(FILES.cache, { ...source, ...changes });
    const { freedBytes = 0 } = use;
    if (into !== undefined) {
      const moved = await moveLastCopies(task, (changes.freeBytes ?? 0) - freedBytes, into);
      use = { ...(await agent.request(FILES.cache, {})), freedBytes: freedBytes + moved };
    }
    if (isListed) return listLastCopies(task);
    const all = await listOf(agent, { of: 'cache' });
    const pools = all.filter((it) => it.pool.id === (source.pool ?? it.pool.id));
    if (json) return line.printResult(jsonLine({ event: 'cache', ...use, pools }));
    line.printResult(summaryOf(use));
    if (pools.length > 0) line.printResult(`\n${poolTable(pools)}`);
  };
};

function sizeOf(option: string, typed: string, unlimited: string): number {
  const bytes = typed === unlimited ? NO_LIMIT : typed === '0' ? 0 : parseSize(typed);
  if (bytes !== undefined) return bytes;
  throw new UsageError(`${option} takes a size with its unit, such as 2GB, or ${unlimited}`);
}

function summaryOf(use: CacheUse): string {
  const { bytes, files, freeableBytes, limitBytes, askAboveBytes, freeBytes, freedBytes } = use;
  const { onlyHereFiles = 0, onlyHereBytes = 0, lastCopyBytes = 0 } = use;
  const limit = limitBytes === NO_LIMIT ? 'no limit' : `a limit of ${bytesInWords(limitBytes)}`;
  const comingBytesMax = Math.min(askAboveBytes, limitBytes);
  return [
    freedBytes !== undefined && `Freed ${bytesInWords(freedBytes)}.`,
    `The cache has ${countInWords(files, 'file', 'files')} with ${bytesInWords(bytes)}, and ${limit}; ${bytesInWords(freeableBytes)} can be freed.`,
    onlyHereFiles > 0 &&
      `${countInWords(onlyHereFiles, 'file', 'files')} with ${bytesInWords(onlyHereBytes)} ${onlyHereFiles === 1 ? 'is' : 'are'} only on this device, as far as it knows.`,
    lastCopyBytes > 0 &&
      `Last copies take ${bytesInWords(lastCopyBytes)}: --last-copies lists them, and --free SIZE --into DIR moves them.`,
    freeBytes !== undefined && `The disk has ${bytesInWords(freeBytes)} free.`,
    comingBytesMax !== NO_LIMIT &&
      `Files above ${bytesInWords(comingBytesMax)} come only on request, except from your own devices.`,
  ]
    .filter(Boolean)
    .join('\n');
}

function poolTable(pools: readonly PoolUse[]): string {
  return textTable(
    ['pool', 'files', 'size', 'can be freed', 'asks above'],
    pools.map(({ pool, files, bytes, freeableBytes, askAboveBytes: ask }) => [
      pool.name,
      String(files),
      bytesInWords(bytes),
      bytesInWords(freeableBytes),
      ask === undefined ? '-' : ask === NO_LIMIT ? 'never' : bytesInWords(ask),
    ]),
  );
}
