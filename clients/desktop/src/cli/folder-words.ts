// Shows the rows of `rockpool folders` to a person.

import { bytesInWords } from '@rockpool/client-core';
import { shortId } from '../agent/choose.ts';
import type { FolderCounts, FolderRow, FolderState } from '../control/folder-messages.ts';
import { plainLine } from '../plain-text.ts';
import { textTable } from './text-table.ts';

const PATHS_SHOWN = 20;

const STATES: Readonly<Record<FolderState, string>> = {
  offered: 'offered',
  upToDate: 'up to date',
  alone: 'no other device connected',
  working: 'working',
  incomplete: 'some files are left out',
  emptied: 'paused: emptied',
  missing: 'paused: not found',
  noPool: 'paused: not in the pool',
  failed: 'paused: failed',
};

const ADVICE: Readonly<Partial<Record<FolderState, (id: string) => string>>> = {
  emptied: (id) =>
    `All files are gone. Get them back with \`rockpool folders resume ${id} --fetch\`, or delete them everywhere with --delete.`,
  missing: (id) =>
    `The directory or its .rockpool is gone. Mount its disk, or fill it again with \`rockpool folders resume ${id} --fetch\`.`,
};

const REASONS: Readonly<Record<string, string>> = {
  changing: 'is being changed here',
  blocked:
    'something else is in its place, such as an ignored file or a name that differs only in case',
  unavailable: 'no connected device has it',
  diskFull: 'the disk is full',
  unsupported: 'its name or kind cannot be shared, or it is on another file system',
  EACCES: 'no permission',
};

function rowsOf<E extends FolderRow['event']>(rows: readonly FolderRow[], event: E) {
  return rows.filter((row): row is FolderRow & { event: E } => row.event === event);
}

export function folderTable(rows: readonly FolderRow[]): string {
  const cells = rowsOf(rows, 'folder').map(({ name, id, pool, state, path = '' }) => {
    return [name, shortId(id), pool.name, STATES[state], path];
  });
  return textTable(['folder', 'id', 'pool', 'state', 'directory'], cells);
}

export function pathTable(rows: readonly FolderRow[]): string {
  const cells = rowsOf(rows, 'path').map(({ path, kind, size, isHere }) => {
    return [kind === 'file' ? bytesInWords(size) : kind, isHere ? 'yes' : 'no', path];
  });
  return textTable(['size', 'here', 'path'], cells);
}

export function versionTable(rows: readonly FolderRow[]): string {
  const time = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'medium' });
  const cells = rowsOf(rows, 'version').map(({ path, version, size }) => {
    return [String(version), time.format(version), bytesInWords(size), path];
  });
  return textTable(['version', 'replaced', 'size', 'path'], cells);
}

export function folderLines(rows: readonly FolderRow[]): string {
  let paths = 0;
  const lines = rows.flatMap((row): readonly string[] => {
    paths = row.event === 'problem' || row.event === 'conflict' ? paths + 1 : 0;
    if (paths <= PATHS_SHOWN) return linesOf(row);
    return paths === PATHS_SHOWN + 1 ? ['and more; --json lists all'] : [];
  });
  return lines.map(plainLine).join('\n');
}

function linesOf(row: FolderRow): readonly string[] {
  if (row.event === 'counts') return [countsInWords(row)];
  if (row.event === 'problem') return [`${row.path}: ${REASONS[row.reason] ?? row.reason}`];
  if (row.event === 'conflict')
    return [`${row.path}: a conflict copy; keep what you need of it, then delete it`];
  if (row.event === 'restored') return [`Restored ${row.path}`];
  if (row.event === 'left')
    return [`This device has left ${row.name}. The files stay in ${row.path}.`];
  if (row.event !== 'folder') return [];
  const { name, id, pool, state, path, writers, failure } = row;
  const notes = [
    `other devices online: ${row.devices}`,
    `writers: ${writers?.map((it) => it.name).join(', ') ?? `everybody in ${pool.name}`}`,
    ...(row.isReadOnly ? ['this device only reads'] : []),
    ...(row.isOnDemand ? ['files come on demand'] : []),
  ];
  return [
    `${name} (${shortId(id)}) of ${pool.name}, in ${path}: ${STATES[state]}`,
    ADVICE[state]?.(shortId(id)) ?? REASONS[failure ?? ''] ?? failure ?? notes.join('; '),
    ...(row.needsUpdate
      ? ['It has changes that this version cannot read. Update Rockpool on this device.']
      : []),
  ];
}

function countsInWords(counts: FolderCounts): string {
  const { files, bytes, neededFiles, neededBytes, conflicts, unshared } = counts;
  return [
    `files here: ${files} (${bytesInWords(bytes)})`,
    ...(neededFiles > 0 ? [`to fetch: ${neededFiles} (${bytesInWords(neededBytes)})`] : []),
    ...(conflicts > 0 ? [`conflict copies: ${conflicts}`] : []),
    ...(unshared > 0 ? [`changed only here: ${unshared}`] : []),
  ].join('; ');
}
