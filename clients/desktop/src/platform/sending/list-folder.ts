// Lists the contents of a folder to send. Nothing outside the folder is sent, whatever symbolic links the folder has.

import { accessSync, constants, lstatSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { FOLDER_ENTRIES_MAX } from '@rockpool/client-core/for-commands';
import { pathInWords } from '@rockpool/client-core/for-file-commands';
import { isInside, withSlashes } from '@rockpool/system/paths';
import { AgentError } from '../agent-errors.ts';
import {
  type OriginalFolder,
  type OriginalMember,
  pathBelow,
  stampOf,
} from '../originals/original.ts';
import { fileNameOf, type NamedFile, reasonOf } from './named-files.ts';

/**
 * The listing uses synchronous calls, which are five times as fast, and yields after this many entries so that Ctrl-C
 * is noticed.
 */
const ENTRIES_PER_YIELD = 1000;
const OWNER_EXECUTES = 0o100n;

export interface Skipped {
  /** The path is relative to the folder. */
  readonly path: string;
  readonly reason: string;
}

export interface ListedFolder {
  readonly name: string;
  readonly original: OriginalFolder;
  readonly skipped: readonly Skipped[];
}

/** The order of the members depends only on their names. Rejects with SEND_UNREADABLE. */
export async function listFolder(named: NamedFile, signal?: AbortSignal): Promise<ListedFolder> {
  const members: OriginalMember[] = [];
  const skipped: Skipped[] = [];
  let path: Buffer | undefined;
  try {
    const root = realPath(named.location);
    const pending = namesIn(root);
    for (let count = 1; pending.length > 0; count++) {
      path = pending.pop() ?? Buffer.alloc(0);
      const member = memberAt(root, path);
      if (typeof member === 'string') skipped.push({ path: pathInWords(path), reason: member });
      else members.push(member);
      if (typeof member !== 'string' && member.kind === 'folder') {
        for (const name of namesIn(pathBelow(root, path))) pending.push(pathBelow(path, name));
      }
      if (count + pending.length > FOLDER_ENTRIES_MAX) {
        const detail = `${named.path} has more than ${FOLDER_ENTRIES_MAX} entries: send its parts.`;
        throw new AgentError('SEND_UNREADABLE', detail);
      }
      if (count % ENTRIES_PER_YIELD === 0) await setImmediate();
      signal?.throwIfAborted();
    }
    const original: OriginalFolder = { path: root, members, marksBinaryPaths: true };
    return { name: fileNameOf(root) || 'folder', original, skipped };
  } catch (error) {
    if (error instanceof AgentError) throw error;
    const inside = path === undefined ? '' : `/${pathInWords(path)}`;
    const detail = `${withSlashes(named.path).replace(/(?<=.)\/+$/, '')}${inside} ${reasonOf(error)}.`;
    throw new AgentError('SEND_UNREADABLE', detail, { cause: error });
  }
}

/** Returns the names in descending order, because the caller pops names from the end. */
function namesIn(folder: Buffer): Buffer[] {
  return readdirSync(folder, { encoding: 'buffer' }).sort(Buffer.compare).reverse();
}

function realPath(path: string | Buffer): Buffer {
  return realpathSync.native(path, { encoding: 'buffer' });
}

/** Returns the folder's entry at `path`, or the reason why the entry is skipped. */
function memberAt(root: Buffer, path: Buffer): OriginalMember | string {
  const location = pathBelow(root, path);
  let stats = lstatSync(location, { bigint: true });
  if (stats.isSymbolicLink()) {
    const target = targetOf(location);
    if (target === undefined) return 'is a link to nothing';
    if (!isInside(target, root)) return 'is a link out of the folder';
    stats = statSync(target, { bigint: true });
    if (stats.isDirectory()) return 'is a link to a folder';
  }
  const modifiedMs = Math.max(0, Number(stats.mtimeMs));
  if (stats.isDirectory()) return { path, kind: 'folder', size: 0, modifiedMs, stamp: '' };
  if (!stats.isFile()) return 'is not a regular file';
  accessSync(location, constants.R_OK);
  const kind = stats.mode & OWNER_EXECUTES ? 'executable' : 'file';
  return { path, kind, size: Number(stats.size), modifiedMs, stamp: stampOf(stats) };
}

function targetOf(link: Buffer): Buffer | undefined {
  try {
    return realPath(link);
  } catch {
    return undefined;
  }
}

const SKIPPED_SHOWN_MAX = 10;

/** Returns the messages that list the skipped entries of the folder at this path. */
export function skippedMessages(folder: string, skipped: readonly Skipped[]): readonly string[] {
  const shown = skipped
    .slice(0, SKIPPED_SHOWN_MAX)
    .map(
      ({ path, reason }) =>
        `Skipped: ${withSlashes(folder).replace(/\/+$/, '')}/${path} ${reason}.`,
    );
  const more = skipped.length - shown.length;
  return more > 0 ? [...shown, `Skipped ${more} more; --json lists all.`] : shown;
}
