// Defines the request for shared folders, and the helpers that `rockpool folders` and the library share. This code also
// runs in other people's programs, so it must work in Node 20.

import { lstat, readdir, readFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { childOf, isLitter } from '@rockpool/client-core/folder-paths';
import { withSlashes } from '@rockpool/system/paths';
import type { AgentConnection, Given } from '../../agent/control-client.ts';
import { Pages, request, requestTable } from '../../agent/request.ts';
import { GITIGNORE, GitRules, patternsIn } from './folder-index/git-rules.ts';
import type { FolderRequest } from './folder-request.ts';
import { folderRequestSchema } from './folder-request.ts';
import type { FolderRow } from './folder-rows.ts';
import { IGNORE_FILE_BYTES_MAX } from './limits.ts';

/** `countExistingFiles` stops counting at this number. */
export const EXISTING_FILES_MAX = 10_000;

const pages = new Pages<FolderRow>();

export const FOLDERS = requestTable({
  /** Each action returns the first page of its rows. The action `page` returns the next page, which is empty at the end. */
  folders: request(folderRequestSchema, async (input, { folderRows, rockpool, caller }) => {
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

/** Normalises a typed path to a path inside a folder, with forward slashes and no slash at either end. */
export function pathInFolder(typed = ''): string {
  return posix.join('/', withSlashes(typed), '/').slice(1, -1);
}

/** Counts the files that a directory would bring into a folder, without applying ignore rules. */
export async function countExistingFiles(directory: string): Promise<number> {
  return (await measureDirectory(directory, (files) => files === EXISTING_FILES_MAX)).files;
}

/**
 * Counts the files that a directory would bring into a folder, and their bytes. Stops once `isEnough` returns true.
 * `leftOut` has the outermost paths that `.gitignore` files exclude.
 */
export async function measureDirectory(
  directory: string,
  isEnough: (files: number) => boolean,
  obeysGitignore = false,
) {
  const found = { files: 0, bytes: 0, leftOut: [] as string[] };
  const open: (readonly [string, GitRules])[] = [['', new GitRules()]];
  for (const [at, outer] of open) {
    // An unreadable directory counts as empty, because its files would not be shared either.
    const names = await readdir(join(directory, at)).catch((): string[] => []);
    const hasRules = obeysGitignore && names.includes(GITIGNORE);
    const rules = hasRules ? outer.with(at, await patternsAt(join(directory, at))) : outer;
    for (const name of names) {
      if (name === '.rockpool' || isLitter(name)) continue;
      const path = childOf(at, name);
      // A directory listing on Windows reports OneDrive's directories as symbolic links, so each entry gets its own
      // `lstat`, as in a folder's scan.
      const stat = await lstat(join(directory, path)).catch(() => undefined);
      const isFolder = stat?.isDirectory() === true;
      if (obeysGitignore && rules.ignores(path, isFolder))
        found.leftOut.push(isFolder ? `${path}/` : path);
      else if (isFolder) open.push([path, rules]);
      else Object.assign(found, { files: found.files + 1, bytes: found.bytes + (stat?.size ?? 0) });
      if (isEnough(found.files)) return found;
    }
  }
  return found;
}

/** An unreadable `.gitignore` excludes everything, because a folder shares no new file next to rules that it cannot read. */
async function patternsAt(directory: string): Promise<readonly string[]> {
  const path = join(directory, GITIGNORE);
  // A file that has vanished since the listing has no rules.
  const stat = await lstat(path).catch(() => undefined);
  if (!stat?.isFile()) return [];
  return stat.size > IGNORE_FILE_BYTES_MAX ? ['*'] : readFile(path).then(patternsIn, () => ['*']);
}
