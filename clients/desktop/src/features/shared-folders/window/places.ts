// Resolves a window's requests to paths on the disk.

import { existsSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, normalize } from 'node:path';
import { numberedFileName, safeFileName } from '@rockpool/client-core';
import { ancestorsOf, parentOf } from '@rockpool/client-core/folder-paths';
import type { FolderPlace } from '@rockpool/client-core/window';
import { chosenPath } from '../../../agent/chosen-paths.ts';
import type { RequestContext } from '../../../agent/request.ts';
import type { Folder } from '../folder.ts';
import { reasonOf } from '../problem.ts';

/**
 * Chooses the directory for a folder. The name may come from another person, so the name is sanitised. A directory that
 * belongs to another shared folder is skipped.
 */
export function directoryFor(
  { caller, sharedFolders }: RequestContext,
  { choice, isInside, name }: FolderPlace & { readonly name: string },
): string {
  const above = choice === undefined ? join(homedir(), 'Rockpool') : chosenPath(caller, choice);
  if (choice !== undefined && !isInside) return above;
  const taken = new Set(sharedFolders.joined.values().map(({ settings }) => settings.root));
  for (let number = 1; ; number++) {
    const directory = join(above, numberedFileName(safeFileName(name), number));
    if (!taken.has(existsSync(directory) ? realpathSync.native(directory) : directory))
      return directory;
  }
}

/**
 * Returns the path if it exists, or else the nearest directory above the path. Symbolic links are skipped, because they
 * may lead out of the folder.
 */
export function nearestOnDisk({ context: { tree } }: Folder, path?: string): string {
  const isThere = (it: string) => {
    try {
      return tree.isFolder(parentOf(it)) && tree.stat(it)?.isSymbolicLink() === false;
    } catch (error) {
      reasonOf(error);
      return false;
    }
  };
  const found = path === undefined ? undefined : [path, ...ancestorsOf(path)].find(isThere);
  return found === undefined ? tree.root : normalize(tree.at(found));
}
