// Brings files back from the bin. The next scan shares them like any other change.

import { constants, rmSync } from 'node:fs';
import { copyFile, open } from 'node:fs/promises';
import { parentOf } from '../folder-index/paths.ts';
import { type BinnedFile, binPathOf } from './bin.ts';
import type { FolderParts } from './folder-parts.ts';
import { Problem } from './problem.ts';
import { UNFINISHED_PATH } from './tree.ts';

/** Restores the newest or the given version of a file, or of each missing file below a folder. Returns what it restored. */
export async function restore(
  { tree, bin, stop, suspect }: FolderParts,
  top: string,
  version: number | undefined,
): Promise<readonly BinnedFile[]> {
  if (!tree.hasMarker()) throw new Problem('unavailable');
  const all = await bin.list(top, stop);
  const chosen = all.filter((file) => version === undefined || file.version === version);
  const newest = new Map(chosen.reverse().map((file) => [file.path, file]));
  const copy = `${UNFINISHED_PATH}/restored`;
  const restored = [];
  for (const file of newest.values()) {
    const { path } = file;
    tree.makeFolders(parentOf(path));
    if (path !== top && tree.stat(path) !== undefined) continue;
    tree.makeFolders(UNFINISHED_PATH);
    rmSync(tree.at(copy), { force: true });
    await copyFile(tree.at(binPathOf(file)), tree.at(copy), constants.COPYFILE_FICLONE);
    await using handle = await open(tree.at(copy), 'r');
    await handle.sync();
    const present = tree.stat(path);
    if (!tree.isFolder(parentOf(path)) || present?.isFile() === false) throw new Problem('blocked');
    bin.nextVersion();
    if (present !== undefined) bin.add(path, { size: present.size });
    tree.place(copy, path);
    suspect(path);
    restored.push(file);
  }
  return restored;
}
