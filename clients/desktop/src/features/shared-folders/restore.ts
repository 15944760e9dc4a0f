// Restores files from this device's bin. The next scan shares the restored files like any other change.

import { constants, rmSync } from 'node:fs';
import { copyFile, utimes } from 'node:fs/promises';
import { ancestorsOf, parentOf } from '@rockpool/client-core/folder-paths';
import { syncFile } from '@rockpool/system/files';
import { type BinnedFile, binPathOf } from './bin.ts';
import type { FolderContext } from './folder-context.ts';
import { Problem, reasonOf } from './problem.ts';
import { stampOf, UNFINISHED_PATH } from './tree.ts';

const COPY = `${UNFINISHED_PATH}/restored`;

/** Restores the newest or the given version of a file, or of each missing file below a directory. Returns the restored files. */
export async function restore(
  context: FolderContext,
  top: string,
  version: number | undefined,
): Promise<readonly BinnedFile[]> {
  const { tree, bin, stop } = context;
  if (!tree.hasMarker()) throw new Problem('unavailable');
  const all = await bin.list(top, stop);
  const chosen = all.filter((file) => version === undefined || file.version === version);
  const newest = new Map(chosen.reverse().map((file) => [file.path, file]));
  const restored = [];
  // The newest files are restored first, so that if a name was once a file and once a directory, the later of the two
  // comes back.
  for (const file of [...newest.values()].sort((a, b) => b.version - a.version)) {
    const { path } = file;
    const isBlocked = ancestorsOf(path)
      .toReversed()
      .some((it) => tree.stat(it)?.isDirectory() === false);
    if (path !== top && (isBlocked || tree.stat(path) !== undefined)) continue;
    if (isBlocked) throw new Problem('blocked');
    await putBack(context, file);
    restored.push(file);
  }
  return restored.sort((a, b) => a.version - b.version || (a.path < b.path ? -1 : 1));
}

async function putBack({ tree, bin, ledger, suspect }: FolderContext, file: BinnedFile) {
  const { path } = file;
  tree.makeFolders(parentOf(path));
  tree.makeFolders(UNFINISHED_PATH);
  rmSync(tree.at(COPY), { force: true });
  await copyFile(tree.at(binPathOf(file)), tree.at(COPY), constants.COPYFILE_FICLONE);
  // Some file systems store no times.
  await utimes(tree.at(COPY), new Date(), file.modifiedMs / 1000).catch(reasonOf);
  await syncFile(tree.at(COPY));
  const [present, held] = [tree.stat(path), ledger.held(path)];
  if (!tree.isFolder(parentOf(path)) || present?.isFile() === false) throw new Problem('blocked');
  bin.nextVersion();
  if (present !== undefined) {
    const shared = held?.stamp === stampOf(present) && !held.isUnshared ? held : undefined;
    const content = { data: shared?.data, hashes: shared?.hashes };
    bin.add(path, { size: present.size, modifiedMs: present.mtimeMs, ...content });
  }
  tree.place(COPY, path);
  suspect(path);
}
