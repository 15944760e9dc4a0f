// Translated texts for what the agent reports about shared folders. The agent's own messages are never shown, because
// they are in English and refer to the command line.

import type { ActionError } from '@rockpool/client-core';
import type {
  FolderAuthorship,
  FolderPeer,
  FolderSummary,
  LocalFolderStatus,
} from '@rockpool/client-core/window';
import { bytesInWords, dateInWords, listInWords } from '../../ui/words.ts';
import { t } from './texts.ts';

const CODES = [
  'CHOICE_UNKNOWN',
  'FILE_MANAGER_MISSING',
  'SHARED_FOLDER_INVALID',
  'SHARED_FOLDER_JOINED',
  'SHARED_FOLDER_NOT_EMPTY',
  'SHARED_FOLDER_NOT_MOVED',
  'SHARED_FOLDER_NO_DIRECTORY',
  'SHARED_FOLDER_NO_HISTORY',
  'SHARED_FOLDER_NO_KEEPER',
  'SHARED_FOLDER_NOBODY_ON',
  'SHARED_FOLDER_OVERLAPS',
  'SHARED_FOLDER_PAUSED',
  'SHARED_FOLDER_READ_ONLY',
  'SHARED_FOLDER_UNUSABLE',
  'SHARED_FOLDERS_TOO_MANY',
  'SHARED_PATH_FAILED',
  'SHARED_PATH_UNKNOWN',
  'WINDOW_CHOICE_UNKNOWN',
  'WINDOW_NO_CHOOSER',
] as const;

const REASONS = [
  'changing',
  'blocked',
  'unavailable',
  'diskFull',
  'unsupported',
  'inUse',
  'binFull',
  'ignoreRules',
  'unshared',
  'EACCES',
] as const;

export function errorOf(code: (typeof CODES)[number] | 'other'): Omit<ActionError, 'code'> {
  return { message: t(`${code}.message`), remedy: t(`${code}.remedy`) };
}

export function errorInWords(error: ActionError): Omit<ActionError, 'code'> {
  // `DEVICE_FAILED` is already translated, because the page creates it, as when the connection to the agent breaks.
  if (error.code === 'DEVICE_FAILED') return error;
  return errorOf(CODES.find((it) => it === (error.code as string)) ?? 'other');
}

export function reasonInWords(reason: string): string {
  const known = REASONS.find((it) => it === (reason === 'EPERM' ? 'EACCES' : reason));
  if (known !== undefined) return t(`reason.${known}`);
  return /^E[A-Z]+$/.test(reason) ? t('systemError', { code: reason }) : t('unexpectedError');
}

export function writersInWords({ writers }: FolderSummary): string {
  if (writers === undefined) return t('allWrite');
  const names = listInWords(writers.map((it) => it || t('formerMember')));
  return t('someWrite', { names, count: writers.length });
}

export function whenInWords(timeMs: number): string {
  return dateInWords(timeMs, 'shortDayAndTime');
}

export function computerInWords(person: string, device: string | undefined): string {
  return device === undefined ? person : t('computerOf', { person, device });
}

export function authorInWords({ person, device, isThisDevice }: FolderAuthorship): string {
  return isThisDevice ? t('thisComputer') : computerInWords(person, device);
}

/** `waiting` says where this computer's changes are stored until the peer fetches them: the mailbox or the backup. */
export function peerInWords(peer: FolderPeer, waiting: string): string {
  const { isConnected, isStopped, isInMailbox, lacks, inStepMs } = peer;
  const hasAll = lacks?.files === 0;
  return facts(
    t(isConnected ? (isStopped ? 'peer.stopped' : 'peer.connected') : 'peer.away'),
    lacks && !hasAll && t('peer.lacks', { count: lacks.files, size: bytesInWords(lacks.bytes) }),
    isInMailbox && waiting,
    hasAll && isConnected && t('peer.hasAll'),
    !isConnected && inStepMs !== undefined && t('peer.inStep', { time: whenInWords(inStepMs) }),
  );
}

export function facts(...parts: readonly (string | false | undefined)[]): string {
  return parts.filter(Boolean).join(' · ');
}

export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

export function parentOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')));
}

type Loosened = NonNullable<LocalFolderStatus['loosened']>;
const PATHS_SHOWN = 10;

export function pathsInWords({ count, first }: Loosened['files']): string {
  const shown = first.slice(0, PATHS_SHOWN);
  const more = count - shown.length;
  return listInWords(more > 0 ? [...shown, t('morePaths', { more })] : shown);
}

export function loosenedInWords({ files, withheld }: Loosened): string {
  const cause = t('loosened', { names: pathsInWords(files) });
  if (withheld.count === 0) return cause;
  return `${cause} ${t('loosened.shares', { names: pathsInWords(withheld) })}`;
}
