// Reads and saves one file or subfolder out of a received folder. The agent downloads only the blocks that are needed
// for that.

import type { ArchivedMember } from '@rockpool/client-core';
import { pathInWords } from '@rockpool/client-core/for-file-commands';
import { withSlashes } from '@rockpool/system/paths';
import { AgentError } from '../agent-errors.ts';
import { ReportedError } from '../failure.ts';
import type { ReceivedFile } from './received-file.ts';
import { type SaveOptions, saveFile } from './save-file.ts';
import { saveFolder } from './save-folder.ts';
import type { Saved } from './unpack.ts';
import { openArchive } from './unpack.ts';

const SLASH = 0x2f;

/** Describes either one file, or the members below a subfolder with their paths relative to that subfolder. */
export type FolderSelection = { readonly name: string; readonly size: number } & (
  | { readonly file: ArchivedMember }
  | { readonly members: readonly ArchivedMember[] }
);

/** Lists the archive's members. Rejects with FOLDER_DAMAGED if the archive is invalid. */
export async function membersOf(archive: ReceivedFile): Promise<readonly ArchivedMember[]> {
  const opened = await openArchive(archive);
  if (!opened.ok) throw new ReportedError(opened.error);
  return opened.value;
}

/** `typed` is a path as `rockpool files list` shows it. Throws FOLDER_PATH_UNKNOWN if the folder has no such path. */
export function partAt(all: readonly ArchivedMember[], typed: string): FolderSelection {
  const parts = withSlashes(typed)
    .split('/')
    .filter((part) => part !== '' && part !== '.');
  const path = parts.join('/');
  const name = parts.at(-1) ?? '';
  const exact = all.find((member) => pathInWords(member.path) === path);
  if (exact !== undefined && exact.kind !== 'folder')
    return { name, size: exact.size, file: exact };
  const members = all
    .filter((member) => pathInWords(member.path).startsWith(`${path}/`))
    .map((member) => ({ ...member, path: withoutFolders(member.path, parts.length) }));
  if (exact === undefined && members.length === 0)
    throw new AgentError('FOLDER_PATH_UNKNOWN', typed);
  return { name, size: members.reduce((sum, { size }) => sum + size, 0), members };
}

function withoutFolders(path: Uint8Array, count: number): Uint8Array {
  let start = 0;
  for (let folder = 0; folder < count; folder++) start = path.indexOf(SLASH, start) + 1;
  return path.subarray(start);
}

export async function savePart(
  archive: ReceivedFile,
  part: FolderSelection,
  options: SaveOptions,
): Promise<Saved> {
  if ('members' in part) {
    const files = part.members.filter(({ kind }) => kind !== 'folder').length;
    return { ...(await saveFolder({ ...part, archive }, options)), files };
  }
  const { modifiedMs, kind, read } = part.file;
  const attributes = { modifiedMs, isExecutable: kind === 'executable' };
  return { path: await saveFile({ ...part, read }, { ...options, attributes }), renamed: [] };
}
