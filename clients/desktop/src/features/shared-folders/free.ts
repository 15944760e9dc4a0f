// Deletes this device's copies of files that stay in the folder.

import { unlinkSync } from 'node:fs';
import { isLitter, isWithin, parentOf } from '@rockpool/client-core/folder-paths';
import { isSameContent } from '@rockpool/client-core/folders';
import type { FolderContext } from './folder-context.ts';
import { isGitignore } from './folder-index/git-rules.ts';
import { isWanted } from './folder-settings.ts';
import { WANTED_PATHS_MAX } from './limits.ts';
import { isInUse } from './locks.ts';
import { pace } from './pace.ts';
import { Problem, reasonOf } from './problem.ts';
import { stampOf } from './tree.ts';

/** The caller must have made sure, in the same queued job, that another device has all files of the index. */
export async function free(context: FolderContext, top: string) {
  const { ledger, tree, stop } = context;
  context.requireDirectory();
  const freed = { files: 0, bytes: 0, keptFiles: 0 };
  // The files are chosen before the first await, because batches keep arriving, and no device has confirmed that it has
  // the files of those batches.
  const files = [top, ...ledger.below(top)].flatMap((path) => {
    const [held, target] = [ledger.held(path), ledger.index.target(path)];
    if (held?.kind !== 'file' || (context.gitignores && isGitignore(path))) return [];
    const isElsewhere =
      target && isSameContent(held, target) && !held.isUnshared && !isLitter(path);
    if (!isElsewhere) freed.keptFiles++;
    return isElsewhere ? { path, held } : [];
  });
  // The ledger forgets the files before they are deleted, because after a crash a known file that is missing would
  // count as deleted by the person.
  for (const { path } of files) ledger.forget(path);
  await context.save();
  for (const { path, held } of files) {
    await pace(stop);
    try {
      const stat = tree.isFolder(parentOf(path)) ? tree.stat(path) : undefined;
      if (!stat || stampOf(stat) !== held.stamp || isInUse(tree, path))
        throw new Problem('changing');
      unlinkSync(tree.at(path));
      freed.files++;
      freed.bytes += held.size;
    } catch (error) {
      reasonOf(error);
      ledger.hold(path, held);
      context.suspect(path);
      freed.keptFiles++;
    }
  }
  await context.save();
  return freed;
}

/**
 * Keeps an excluded directory excluded when another device renames the directory. Must be called before the index is
 * applied to the disk.
 */
export async function followFreed({ ledger, settings, change }: FolderContext): Promise<void> {
  const { freed = [] } = settings();
  const renamed = new Set<string>();
  for (const path of freed.length > 0 && ledger.goneUnfetched.size > 0 ? ledger.touched : []) {
    const from = ledger.goneUnfetched.get(ledger.index.target(path)?.data ?? '') ?? '';
    const top = from === '' ? undefined : freed.find((it) => it !== '' && isWithin(from, it));
    const below = from.slice(top?.length);
    if (top === undefined || !path.endsWith(below)) continue;
    const to = path.slice(0, path.length - below.length);
    // If the destination directory already exists on this device, files were only moved into it, which is not a rename.
    if (to !== '' && !ledger.held(to) && isWanted(settings(), to)) renamed.add(to);
  }
  ledger.goneUnfetched.clear();
  const all = [...freed, ...renamed].slice(-WANTED_PATHS_MAX);
  if (renamed.size > 0) await change({ freed: all });
}
