// Reconstructs a folder's history from its batches, including the replaced batches.

import { FolderIndex, isSameContent } from '@rockpool/client-core/folders';
import type { FolderChange } from '@rockpool/protocol/live';

export interface DatedBatch {
  readonly id: string;
  /** The author is a device id in hex. */
  readonly author: string;
  readonly madeMs: number;
  readonly changes: readonly FolderChange[];
}

export interface PastChange {
  readonly path: string;
  readonly action: 'added' | 'changed' | 'deleted' | 'renamed';
  /** For a rename, this is the previous path. */
  readonly from?: string;
  readonly size: number;
  /** This is the hash of the file's content. */
  readonly data: string;
  readonly author: string;
  readonly timeMs: number;
}

export function indexAt(batches: readonly DatedBatch[], timeMs: number): FolderIndex {
  const index = new FolderIndex();
  for (const { id, madeMs, changes } of batches) if (madeMs <= timeMs) index.add(id, changes);
  return index;
}

/** Returns the file versions that each path has had. Both `batches` and each resulting list are sorted oldest first. */
export function filesOf(batches: readonly DatedBatch[]): ReadonlyMap<string, FolderChange[]> {
  const files = batches.flatMap(({ changes }) => changes.filter(({ kind }) => kind === 'file'));
  return Map.groupBy(files, ({ path }) => path);
}

/** Returns the changes to files and symbolic links. Both `batches` and the result are sorted oldest first. */
export function changesIn(batches: readonly DatedBatch[]): readonly PastChange[] {
  const present = new Map<string, FolderChange>();
  return batches.flatMap(({ author, madeMs: timeMs, changes }) => {
    const told = new Set<PastChange>();
    const deletedBy = new Map<string, PastChange>();
    for (const change of changes) {
      const { path, size, data, kind } = change;
      const before = present.get(path);
      const exists = kind === 'file' || kind === 'link';
      if (exists) present.set(path, change);
      else present.delete(path);
      if (before ? isSameContent(before, change) : !exists) continue;
      if (before && !exists) {
        const { size, data } = before;
        const deletion = { path, action: 'deleted', size, data, author, timeMs } as const;
        told.add(deletion);
        deletedBy.set(data, deletion);
        continue;
      }
      const source = deletedBy.get(data);
      const action = before ? 'changed' : 'added';
      const how =
        source && told.delete(source) && ({ action: 'renamed', from: source.path } as const);
      told.add({ path, size, data, author, timeMs, ...(how || { action }) });
    }
    return [...told];
  });
}
