// Resolves a conflict on this disk, as a person would in a file manager. The next scan shares the result.

import { numberedFileName } from '@rockpool/client-core';
import { childOf, nameOf, parentOf } from '@rockpool/client-core/folder-paths';
import { isConflictCopy, namesOfConflict } from '@rockpool/client-core/folders';
import { AgentError } from '../../platform/agent-errors.ts';
import type { FolderContext } from './folder-context.ts';
import { type FolderTask, requireRunning } from './folder-waits.ts';
import { checkedNotInUse } from './placing.ts';
import { Problem, reasonOf } from './problem.ts';

type Kept = 'original' | 'copy' | 'both';

/** The version that is not kept goes to the bin. With `both`, the conflict copy gets an ordinary name. */
export async function settleConflict(task: FolderTask, copy: string, keep: Kept): Promise<void> {
  const { folder } = task;
  const { context } = folder;
  requireRunning(task);
  if (!context.mayWrite()) throw new AgentError('SHARED_FOLDER_READ_ONLY');
  await folder.enqueue(async () => {
    if (!isConflictCopy(copy) || context.ledger.held(copy) === undefined)
      throw new AgentError('SHARED_PATH_UNKNOWN', copy);
    try {
      settle(context, copy, keep);
    } catch (error) {
      throw new AgentError('SHARED_PATH_FAILED', `${copy}: ${reasonOf(error)}`);
    }
  });
}

function settle(context: FolderContext, copy: string, keep: Kept): void {
  const { tree, bin, suspect } = context;
  const { original, labelled } = namesOfConflict(copy);
  context.requireDirectory();
  if (checkedNotInUse(context, copy) === undefined) throw new Problem('changing');
  bin.nextVersion();
  if (keep !== 'both') putIntoBin(context, keep === 'copy' ? original : copy);
  if (keep !== 'original') {
    const to = keep === 'copy' ? original : freePath(context, labelled);
    tree.move(copy, to);
    suspect(to);
  }
  suspect(copy);
}

/**
 * Throws if the file has changed since the last scan, because the person has then not seen the content that they are
 * discarding.
 */
function putIntoBin(context: FolderContext, path: string): void {
  const [stat, held] = [checkedNotInUse(context, path), context.ledger.held(path)];
  if (stat === undefined || held === undefined) return;
  if (held.kind !== 'file') throw new Problem('blocked');
  const { size, data, hashes } = held;
  context.bin.add(path, { size, data, hashes, modifiedMs: stat.mtimeMs });
}

function freePath({ tree }: FolderContext, wanted: string): string {
  for (let number = 1; ; number++) {
    const path = childOf(parentOf(wanted), numberedFileName(nameOf(wanted), number));
    if (tree.stat(path) === undefined) return path;
  }
}
