// Saves what the agent has received, as a file or as a folder, and tells the agent where.

import { resolve } from 'node:path';
import { openFolder } from '@rockpool/client-core';
import type { AgentConnection } from '../../agent/control-client.ts';
import { type ReadyFile, SAVED_PATH_CHARACTERS_MAX } from '../../control/messages.ts';
import { NAME_BYTES_PARAMETER } from '../../platform/name-bytes.ts';
import { attributesIn } from '../../platform/preserved-attributes.ts';
import { type ReceivedFile, withReceivedFile } from '../../platform/saving/received-file.ts';
import { codeOf, type SaveOptions, saveFile } from '../../platform/saving/save-file.ts';
import { type SavedFolder, saveFolder } from '../../platform/saving/save-folder.ts';

/** With these errors a file system refuses a path. */
const PATH_REFUSALS = ['ENAMETOOLONG', 'EEXIST', 'EILSEQ', 'EINVAL', 'EMLINK'];

export interface Saved extends SavedFolder {
  /** The number of files, if a folder was saved. */
  readonly files?: number;
  /** Why a folder was saved as its archive. */
  readonly notUnpacked?: 'damaged' | 'pathsRefused';
}

interface Noting {
  /** `rockpool receive` still saves the file. */
  readonly isOnlyNoted?: boolean;
}

export async function saveReceived(
  agent: AgentConnection,
  ready: ReadyFile,
  options: SaveOptions & Noting,
): Promise<Saved> {
  const saved = await withReceivedFile(agent, ready, async (file) => {
    if (ready.folder !== undefined) return unpackOrSave(file, ready.folder.name, options);
    const attributes = attributesIn(ready.mediaType ?? '');
    const isNameDecoded = ready.mediaType?.includes(NAME_BYTES_PARAMETER) === true;
    return { path: await saveFile(file, { ...options, attributes, isNameDecoded }), renamed: [] };
  });
  await noteSaved(agent, ready, saved.path, options);
  return saved;
}

/** A folder that cannot be unpacked is saved as its archive, so that nothing is lost and later files are not held up. */
export async function unpackOrSave(
  archive: ReceivedFile,
  name: string,
  options: SaveOptions,
): Promise<Saved> {
  const opened = await openArchive(archive);
  if (opened.ok) {
    const members = opened.value;
    const files = members.filter(({ kind }) => kind !== 'folder').length;
    try {
      return { ...(await saveFolder({ name, archive, members }, options)), files };
    } catch (error) {
      if (!(error instanceof Error) || !PATH_REFUSALS.includes(codeOf(error.cause))) throw error;
    }
  }
  const path = await saveFile(archive, options);
  return { path, renamed: [], notUnpacked: opened.ok ? 'pathsRefused' : 'damaged' };
}

/** Copies what it reads, because the paths of the members refer to those bytes. */
export function openArchive({ size, read }: ReceivedFile) {
  return openFolder({ size, read: async (...part) => new Uint8Array(await read(...part)) });
}

export async function noteSaved(
  agent: AgentConnection,
  { pool, entry }: Pick<ReadyFile, 'pool' | 'entry'>,
  savedAs: string,
  { isOnlyNoted = false }: Noting,
): Promise<void> {
  const path = resolve(savedAs).slice(0, SAVED_PATH_CHARACTERS_MAX);
  await agent.request({ op: 'saved', pool: pool.id, entry, path, isOnlyNoted });
}
