// Ranks the files that a device stores or could fetch by their priority for disk space.

import type { Bytes } from '@rockpool/protocol';
import type { FeatureContext } from '../../engine/context.ts';
import type { FileEntry } from '../../view/entries.ts';

export interface RankedFile {
  readonly id: string;
  readonly root: Bytes;
  readonly size: number;
  /** This is the time at which the file was last offered or requested. */
  readonly timeMs: number;
  readonly isKept: boolean;
  readonly isPinned: boolean;
  /** If true, the device fetches the file without a request. */
  readonly isAutomatic: boolean;
  /** The rank is based on this offer. The field is omitted if the person has left the offer's pool or the offer was deleted. */
  readonly offer?: {
    readonly pool: { readonly id: string; readonly name: string };
    readonly entry: FileEntry;
  };
}

function byRank(a: RankedFile, b: RankedFile): number {
  return (
    Number(b.isKept) - Number(a.isKept) ||
    Number(b.isPinned) - Number(a.isPinned) ||
    b.timeMs - a.timeMs
  );
}

/**
 * Sorts files from highest to lowest priority: by whether this device is set to keep their pool, then by whether their
 * message is pinned, then by recency. `requestedMs` maps a file id to the time at which the person requested the file.
 */
export function rankFiles(
  { openPools, swarm, platform }: Pick<FeatureContext, 'openPools' | 'swarm' | 'platform'>,
  requestedMs: ReadonlyMap<string, number>,
  { countsPins }: { readonly countsPins: boolean },
): readonly RankedFile[] {
  const isAnchor = platform.deviceKind === 'anchor';
  const files = new Map<string, RankedFile>();
  for (const { id, root, size, bytesHeld } of swarm.files()) {
    if (bytesHeld > 0)
      files.set(id, {
        id,
        root,
        size,
        timeMs: 0,
        isKept: false,
        isPinned: false,
        isAutomatic: false,
      });
  }
  for (const openPool of openPools.values()) {
    if (!openPool.isMember) continue;
    const { id: poolId, name, files: entries } = openPool.view();
    for (const entry of entries) {
      const offered = openPool.files.ofEntry(entry.id);
      if (offered === undefined) continue;
      const { id, root, size } = offered;
      const isKept = !isAnchor || openPool.values.isKept;
      const file = {
        id,
        root,
        size,
        timeMs: Math.max(entry.timeMs, requestedMs.get(id) ?? 0),
        isKept: isKept || requestedMs.has(id),
        isPinned: countsPins && entry.isPinned === true,
        isAutomatic:
          isKept && offered.isAutomatic && (isAnchor || swarm.settings.comesByItself(poolId, size)),
        offer: { pool: { id: poolId, name }, entry },
      };
      const other = files.get(id);
      if (other === undefined || byRank(file, other) < 0) files.set(id, file);
    }
  }
  return [...files.values()].sort(byRank);
}
