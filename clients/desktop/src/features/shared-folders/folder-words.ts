// Formats the rows of `rockpool folders` as text for a person.

import { bytesInWords, countInWords } from '@rockpool/client-core/for-commands';
import { shortId } from '../../agent/choose.ts';
import { localTime } from '../../cli/local-time.ts';
import { textTable } from '../../cli/text-table.ts';
import { plainLine } from '../../platform/plain-text.ts';
import {
  backupQuestion,
  NEEDS_WRITER,
  PAUSE_ADVICE,
  PROBLEM_ADVICE,
  reasonInWords,
  unsentInWords,
} from './folder-advice.ts';
import {
  type FolderCounts,
  type FolderDevice,
  type FolderRow,
  type FreedFiles,
  type OverallFolderState,
  rowsOf,
  type SharedFolder,
  type SomePaths,
} from './folder-rows.ts';

const PATHS_SHOWN = 20;
const CHANGES_SHOWN = 50;

const STATES: Readonly<Record<OverallFolderState, string>> = {
  offered: 'offered',
  upToDate: 'up to date',
  waiting: 'waiting for other devices',
  alone: 'no other device connected',
  working: 'working',
  sending: 'sending',
  unsent: 'some changes are not sent',
  notBackedUp: 'some changes are not backed up',
  unchecked: 'the backup cannot be reached',
  incomplete: 'some files are left out',
  paused: 'paused',
  emptied: 'paused: many files gone or overwritten',
  setBack: 'paused: set back',
  missing: 'paused: not found',
  noPool: 'paused: not in the pool',
  failed: 'paused: failed',
};

const filesInWords = (count: number) => countInWords(count, 'file', 'files');

/** Returns a time such as `2026-12-26T09:14:05`, which --as-of accepts. */
function exactTime(timeMs: number): string {
  const seconds = String(new Date(timeMs).getSeconds()).padStart(2, '0');
  return `${localTime(timeMs).replace(' ', 'T')}:${seconds}`;
}

export function folderTable(rows: readonly FolderRow[]): string {
  const cells = rowsOf(rows, 'folder').map(({ name, id, pool, state, overall, path = '' }) => {
    return [name, shortId(id), pool.name, STATES[overall ?? state], path];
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

export function changeTable(rows: readonly FolderRow[]): string {
  const changes = rowsOf(rows, 'change');
  const cells = changes.slice(-CHANGES_SHOWN).map(({ timeMs, device, person, action, ...it }) => {
    const path = it.from === undefined ? it.path : `${it.from} -> ${it.path}`;
    return [exactTime(timeMs), deviceInWords({ ...device, person }), action, path];
  });
  const table = textTable(['time', 'by', 'change', 'path'], cells);
  const earlier = changes.slice(0, -CHANGES_SHOWN);
  if (earlier[0] === undefined) return table;
  const since = exactTime(earlier[0].timeMs);
  return `${table}\nand ${earlier.length} earlier ones since ${since}; name a PATH, or list all with --json`;
}

export function rewoundLines(rows: readonly FolderRow[], isDryRun = false): string {
  const all = rowsOf(rows, 'rewound');
  const verbs = {
    restored: isDryRun ? 'Would restore' : 'Restored',
    removed: isDryRun ? 'Would remove' : 'Removed',
    unavailable: 'No connected device has',
  };
  const lines = Object.entries(verbs).flatMap(([action, verb]) => {
    const paths = all
      .filter((it) => it.action === action)
      .map((it) => `${verb} ${it.path}${laterInWords(it)}`);
    const more = paths.length - PATHS_SHOWN;
    return more > 0
      ? [...paths.slice(0, PATHS_SHOWN), `and ${more} more; --json lists all`]
      : paths;
  });
  if (all.some(({ action }) => action === 'unavailable')) {
    lines.push('Files that came later stay, because not everything can be brought back.');
  }
  return lines.map(plainLine).join('\n');
}

export function folderLines(rows: readonly FolderRow[]): string {
  let paths = 0;
  let folder: SharedFolder | undefined;
  const advised = new Set<string>();
  const lines = rows.flatMap((row): readonly string[] => {
    if (row.event === 'folder') folder = row;
    const id = shortId(folder?.id ?? '');
    const advice = row.event === 'problem' ? PROBLEM_ADVICE[row.reason]?.(id) : undefined;
    paths = ['problem', 'conflict', 'unshared'].includes(row.event) ? paths + 1 : 0;
    if (advice !== undefined) advised.add(advice);
    if (paths <= PATHS_SHOWN) return linesOf(row, folder);
    return paths === PATHS_SHOWN + 1 ? ['and more; --json lists all'] : [];
  });
  return [rewoundLines(rows), ...[...lines, ...advised].map(plainLine)].filter(Boolean).join('\n');
}

function linesOf(row: FolderRow, folder: SharedFolder | undefined): readonly string[] {
  if (row.event === 'folder') return [...headOf(row), ...gitignoreLines(row)];
  if (row.event === 'counts') return countLines(row, shortId(folder?.id ?? ''));
  if (row.event === 'device')
    return [`${deviceInWords(row)}: ${progressInWords(row, folder?.isBackedUp === true)}`];
  if (row.event === 'problem') return [`${row.path}: ${reasonInWords(row.reason)}`];
  if (row.event === 'conflict')
    return [`${row.path}: a conflict copy; keep what you need of it, then delete it`];
  if (row.event === 'unshared')
    return [`${row.path}: changed only here; delete it to get the shared version, if there is one`];
  if (row.event === 'restored') return [`Restored ${row.path}${laterInWords(row)}`];
  if (row.event === 'freed') return [freedInWords(row)];
  if (row.event !== 'left') return [];
  const lacking = row.hasSecondCopy === false ? ' Keep them: the other devices may lack some.' : '';
  return [`This device has left ${row.name}. The files stay in ${row.path}.${lacking}`];
}

function pathsInWords({ count, first }: SomePaths): string {
  return first.join(', ') + (count > first.length ? ` and ${count - first.length} more` : '');
}

function gitignoreLines({ id, ignored, loosened }: SharedFolder): readonly string[] {
  if (ignored) return [`Left out, as in git: ${pathsInWords(ignored)}`];
  if (!loosened) return [];
  const { files, withheld } = loosened;
  const effect = withheld.count > 0 ? `, and shares ${pathsInWords(withheld)}` : '';
  return [
    `Another device has loosened the rules in ${pathsInWords(files)}. The former rules still hold here.`,
    `\`rockpool folders confirm ${shortId(id)}\` accepts the new ones${effect}.`,
    ...(withheld.count > 0
      ? ['If another device has shared a file of the same name, yours may become a conflict copy.']
      : []),
  ];
}

function laterInWords({ hasLater }: { readonly hasLater?: true }): string {
  return hasLater ? '; a later version is on no connected device' : '';
}

function headOf(row: SharedFolder): readonly string[] {
  const { name, id, pool, state, path, writers, failure } = row;
  const notes = [
    `other devices online: ${row.devices}`,
    `writers: ${writers?.map((it) => it.name || 'a former member').join(', ') ?? `everybody in ${pool.name}`}`,
    ...(row.isReadOnly ? ['this device only reads'] : []),
    ...(row.isOnDemand ? ['files come on demand'] : []),
  ];
  const error = state === 'failed' ? reasonInWords(failure ?? '') : undefined;
  return [
    `${name} (${shortId(id)})${pool.name && ` of ${pool.name}`}, in ${path}: ${STATES[row.overall ?? state]}`,
    PAUSE_ADVICE[state]?.(shortId(id)) ?? error ?? notes.join('; '),
    ...(row.unsent ? [unsentInWords(row.unsent)] : []),
    ...(row.needsUpdate
      ? ['It has changes that this version cannot read. Update Rockpool on this device.']
      : []),
    ...(row.needsWriter ? [NEEDS_WRITER] : []),
    ...(row.needsSender ? ['Some changes arrive only when the device that sent them is on.'] : []),
    ...(row.isKept ? ['Always-on devices keep a copy.'] : []),
    ...backupLines(row),
    row.hasSecondCopy
      ? `second copy: ${row.isBackedUp ? 'the backup or ' : ''}a connected device has all that is shared here`
      : `second copy: not confirmed; \`rockpool folders wait ${shortId(id)}\` waits for one`,
  ];
}

function backupLines({
  id,
  isBackedUp,
  needsBackupChoice,
  backupFit,
}: SharedFolder): readonly string[] {
  if (needsBackupChoice) return [backupQuestion(shortId(id))];
  if (!isBackedUp) return [];
  const keeps = "The pool's backup keeps this folder, encrypted.";
  if (backupFit === undefined) return [keeps];
  const [size, freeBytes] = [bytesInWords(backupFit.bytes), bytesInWords(backupFit.roomBytes)];
  return [
    `${keeps} \`rockpool folders set ${shortId(id)} --no-backup\` ends that.`,
    backupFit.bytes <= backupFit.roomBytes
      ? `It fits: it has ${size}, and the backup has room for ${freeBytes}.`
      : `It does not fit: it has ${size}, and the backup has room for ${freeBytes}. The rest stays only on computers.`,
  ];
}

function countLines(counts: FolderCounts, id: string): readonly string[] {
  const { files, bytes, neededFiles, neededBytes, conflicts, unshared, heldBack } = counts;
  const { binUsedBytes, binLoss, toldBefore } = counts;
  const sums = [
    `files here: ${files} (${bytesInWords(bytes)})`,
    ...(neededFiles > 0 ? [`to fetch: ${neededFiles} (${bytesInWords(neededBytes)})`] : []),
    ...(conflicts > 0 ? [`conflict copies: ${conflicts}`] : []),
    ...(unshared > 0 ? [`changed only here: ${unshared}`] : []),
    ...(heldBack > 0 ? [`gone or overwritten only here: ${heldBack}`] : []),
    ...(binUsedBytes > 0 ? [`bin: ${bytesInWords(binUsedBytes)}`] : []),
  ];
  const lines = [sums.join('; ')];
  if (toldBefore) {
    const restore = `rockpool folders restore ${id} . --as-of ${exactTime(toldBefore.sinceMs - 1)}`;
    const told = filesInWords(toldBefore.files);
    lines.push(
      `The loss of ${told} was sent before the pause, and --fetch leaves it. Once the folder runs, \`${restore}\` undoes it.`,
    );
  }
  if (binLoss) {
    const versions = countInWords(binLoss.versions, 'version has', 'versions have');
    const among =
      binLoss.files > 0
        ? `, among them the last or previous one of ${filesInWords(binLoss.files)}`
        : '';
    lines.push(
      `${versions} left the bin early for lack of room${among}. Unless the disk was full, give it more with \`rockpool folders set ${id} --bin SIZE\`.`,
    );
  }
  return lines;
}

function deviceInWords({ id, name, person }: Pick<FolderDevice, 'id' | 'name' | 'person'>): string {
  return `${name ?? `device ${shortId(id)}`} (${person})`;
}

function progressInWords(device: FolderDevice, isBackedUp: boolean): string {
  const { isConnected, isStopped, lacks, inStepMs, isOnDemand } = device;
  const connected = isStopped ? 'connected, but paused or starting' : 'connected';
  const away = device.isInMailbox
    ? `not connected; changes wait for it in the ${isBackedUp ? 'backup' : 'mailbox'}`
    : 'not connected';
  const connection = isConnected ? connected : away;
  const last = inStepMs === undefined ? 'never in step' : `last in step ${localTime(inStepMs)}`;
  if (lacks === undefined)
    return `${connection}; ${isConnected || inStepMs === undefined ? 'its progress is unknown' : last}`;
  if (lacks.files === 0 && isConnected) return 'connected; has everything';
  if (lacks.files === 0) return `${connection}; ${last}, and nothing has come since`;
  const size = lacks.bytes > 0 ? ` (${bytesInWords(lacks.bytes)})` : '';
  const lacked = `lacks ${filesInWords(lacks.files)}${size}`;
  return [connection, lacked, isOnDemand ? 'fetches on demand' : last].join('; ');
}

function freedInWords({ files, bytes, keptFiles }: FreedFiles): string {
  const kept = keptFiles > 0 ? ` Kept, because changed or in use: ${filesInWords(keptFiles)}.` : '';
  return `Freed ${filesInWords(files)} (${bytesInWords(bytes)}) on this device.${kept}`;
}
