// The request for shared folders, and what `rockpool folders` and the library share. It runs in other people's programs too, so in Node 20.

import { lstat, readdir } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { isLitter } from '@rockpool/client-core/folder-paths';
import { withSlashes } from '@rockpool/system/paths';
import type { AgentConnection, Given } from '../../agent/control-client.ts';
import { Pages, request, requestTable } from '../../agent/request.ts';
import type { FolderRequest } from './folder-request.ts';
import { folderRequestShape } from './folder-request.ts';
import type { FolderRow } from './folder-rows.ts';

/** Counting stops here. */
export const EXISTING_FILES_MAX = 10_000;

const pages = new Pages<FolderRow>();

export const FOLDERS = requestTable({
  /** Each action returns the first of its rows. `page` returns the next ones, and none at the end. */
  folders: request(folderRequestShape, async (input, { folderRows, rockpool, caller }) => {
    if (input.action !== 'page') pages.open(caller, await folderRows(rockpool, input, caller.gone));
    return pages.next(caller);
  }),
});

export async function askAboutFolders(
  agent: AgentConnection,
  first: Given<FolderRequest>,
): Promise<readonly FolderRow[]> {
  const rows: FolderRow[] = [];
  for (let input = first; ; input = { action: 'page' }) {
    const page = await agent.request(FOLDERS.folders, input);
    if (page.length === 0) return rows;
    rows.push(...page);
  }
}

/** A path in a folder, as a person has typed it. */
export function pathInFolder(typed = ''): string {
  return posix.join('/', withSlashes(typed), '/').slice(1, -1);
}

/** The files that a directory would bring into a folder, apart from its ignore rules. */
export async function countExistingFiles(directory: string): Promise<number> {
  return (await measureDirectory(directory, (files) => files === EXISTING_FILES_MAX)).files;
}

/** Counts the files that a directory would bring into a folder, and their bytes. Stops once `isEnough` returns true. */
export async function measureDirectory(directory: string, isEnough: (files: number) => boolean) {
  const found = { files: 0, bytes: 0 };
  const open = [directory];
  for (let at = open.pop(); at !== undefined; at = open.pop()) {
    // What cannot be read is not shared either.
    for (const name of await readdir(at).catch(() => [])) {
      if (name === '.rockpool' || isLitter(name)) continue;
      // A listing on Windows reports OneDrive's directories as links, so each entry is asked itself, as in a folder's scan.
      const stat = await lstat(join(at, name)).catch(() => undefined);
      if (stat?.isDirectory()) open.push(join(at, name));
      else Object.assign(found, { files: found.files + 1, bytes: found.bytes + (stat?.size ?? 0) });
      if (isEnough(found.files)) return found;
    }
  }
  return found;
}
