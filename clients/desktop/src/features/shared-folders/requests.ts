// The request for shared folders, and what `rockpool folders` and the library share. It runs in other people's programs too, so in Node 20.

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

/** Counting stops here. */
export const EXISTING_FILES_MAX = 10_000;

const pages = new Pages<FolderRow>();

export const FOLDERS = requestTable({
  /** Each action returns the first of its rows. `page` returns the next ones, and none at the end. */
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

/** A path in a folder, as a person has typed it. */
export function pathInFolder(typed = ''): string {
  return posix.join('/', withSlashes(typed), '/').slice(1, -1);
}

/** The files that a directory would bring into a folder, apart from its ignore rules. */
export async function countExistingFiles(directory: string): Promise<number> {
  return (await measureDirectory(directory, (files) => files === EXISTING_FILES_MAX)).files;
}

/**
 * Counts the files that a directory would bring into a folder, and their bytes. Stops once `isEnough` returns true. `leftOut` has the
 * outermost paths that `.gitignore` files leave out.
 */
export async function measureDirectory(
  directory: string,
  isEnough: (files: number) => boolean,
  obeysGitignore = false,
) {
  const found = { files: 0, bytes: 0, leftOut: [] as string[] };
  const open: (readonly [string, GitRules])[] = [['', new GitRules()]];
  for (const [at, outer] of open) {
    // What cannot be read is not shared either.
    const names = await readdir(join(directory, at)).catch((): string[] => []);
    const hasRules = obeysGitignore && names.includes(GITIGNORE);
    const rules = hasRules ? outer.with(at, await patternsAt(join(directory, at))) : outer;
    for (const name of names) {
      if (name === '.rockpool' || isLitter(name)) continue;
      const path = childOf(at, name);
      // A listing on Windows reports OneDrive's directories as links, so each entry is asked itself, as in a folder's scan.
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

/** A folder shares nothing new beside rules that it cannot read. */
async function patternsAt(directory: string): Promise<readonly string[]> {
  const path = join(directory, GITIGNORE);
  // A file that has vanished since the listing has no rules.
  const stat = await lstat(path).catch(() => undefined);
  if (!stat?.isFile()) return [];
  return stat.size > IGNORE_FILE_BYTES_MAX ? ['*'] : readFile(path).then(patternsIn, () => ['*']);
}
