// [FOLD-21] Makes conflict copies of versions that lost against another version. A computer does this for on-demand
// devices, which have no directory on disk for such a copy.

import { conflictCopyChanges, isSameContent } from '@rockpool/client-core/folders';
import type { FolderChange } from '@rockpool/protocol/live';
import type { Folder } from '../folder.ts';
import { drawWriter } from '../folder-settings.ts';
import { freeConflictPath } from '../placing.ts';

export function keepOutranked(folder: Folder, files: readonly FolderChange[]): Promise<void> {
  const { context } = folder;
  const { ledger } = context;
  const isOutranked = (file: FolderChange) => {
    const [target, held] = [ledger.index.target(file.path), ledger.held(file.path)];
    const isShown = [target, held].some((it) => it && isSameContent(it, file));
    return !isShown && ledger.index.versions(file.path).some((it) => isSameContent(it, file));
  };
  if (!context.mayWrite() || !files.some(isOutranked)) return Promise.resolve();
  return folder.enqueue(async () => {
    const writer = drawWriter();
    const changes = files
      .filter(isOutranked)
      .flatMap((file) =>
        conflictCopyChanges(ledger.index, file, freeConflictPath(context, file.path, file), writer),
      );
    await context.publish(changes);
    context.wake();
  });
}
