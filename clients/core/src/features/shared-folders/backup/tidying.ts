// [FOLD-25] Finds the bundles that a folder's backup no longer needs, and the bundles that are worth repacking.

import type { Bytes } from '@rockpool/protocol';
import { BUNDLE_BATCHES_MAX } from '@rockpool/protocol/limits';
import { type BundleContent, MANIFEST_ENTRY_BYTES, packedBytesOf } from '../bundle-file.ts';
import { neededItems, sharesOf } from '../folder-index/backup-plan.ts';
import { IN_BACKUP, MANIFEST_BYTES_MAX } from '../limits.ts';
import type { BackupBundle } from './backup-bundles.ts';
import type { StoredFolder } from './stored-folder.ts';

/**
 * A bundle is repacked if less than this share of it is needed. The backup therefore stores less than 1.5 times what it
 * needs.
 */
const NEEDED_SHARE_MIN = 0.7;

export interface Tidying {
  readonly stored: StoredFolder;
  /** The bundles that are safely in the backup, newest first, each with its manifest. */
  readonly bundles: readonly (readonly [BackupBundle, Bytes])[];
  /**
   * The batches and file contents in this device's index. They stay, because a change not yet uploaded may need them.
   */
  readonly inUse: ReadonlySet<string>;
  /**
   * File contents and batches that were superseded before these times may be deleted. Batches may stay longer, because
   * they are small and a file's history would have gaps without them.
   */
  readonly sinceMs: { readonly content: number; readonly batches: number };
  readonly bytesMax: number;
  mayChange(bundle: BackupBundle): boolean;
  /** Reads content from this device, which avoids downloading it from the backup. */
  readonly get: BundleContent['get'];
}

type Share = Awaited<ReturnType<typeof measureBundleUsage>>[number];

/**
 * Returns the bundles to delete (`needless`), and the content of one new bundle that repacks others (`successor`). A
 * later call returns the repacked bundles as `needless`, once the backup has the new bundle's record.
 */
export async function planTidying(tidying: Tidying) {
  const shares = (await measureBundleUsage(tidying)).filter(({ bundle }) =>
    tidying.mayChange(bundle.of),
  );
  const needless = shares.filter(({ kept }) => kept.size === 0).map(({ bundle }) => bundle.of);
  const used = shares.filter(({ kept }) => kept.size > 0).sort((a, b) => a.keptBytes - b.keptBytes);
  const small = used.filter(({ bundle }) => bundle.of.size < IN_BACKUP.smallBytes);
  const merged =
    small.length > IN_BACKUP.smallCountMax ? small.slice(0, -IN_BACKUP.smallCountMax / 2) : [];
  const worn = used.filter(
    (it) => merged.includes(it) || it.keptBytes < NEEDED_SHARE_MIN * it.bytes,
  );
  return { needless, successor: repackedContentOf(worn, tidying) };
}

async function measureBundleUsage({ stored, bundles, inUse, sinceMs }: Tidying) {
  const opened = await Promise.all(
    bundles.map(async ([of, head]) => {
      const { dated, files } = await stored.unpackDated(of, head);
      const items = new Map([...files].map(([hash, size]) => [hash, packedBytesOf(size)]));
      for (const { id, bytes } of dated) items.set(id, bytes.length);
      return { of, dated, files, items };
    }),
  );
  const there = stored.itemsIn(opened.map(({ of }) => of));
  const all = opened.flatMap(({ dated }) => dated);
  const needed = neededItems(all, there, sinceMs.content);
  const history =
    sinceMs.batches < sinceMs.content ? neededItems(all, there, sinceMs.batches) : needed;
  for (const { id } of all) if (history.has(id)) needed.add(id);
  return sharesOf(opened, { has: (item) => needed.has(item) || inUse.has(item) });
}

/**
 * Packs what is still needed of the small or partly obsolete bundles in `worn` into one new bundle, as far as it fits.
 */
function repackedContentOf(worn: readonly Share[], { stored, bytesMax, get }: Tidying) {
  const [batches, times, files]: [Bytes[], number[], Map<string, number>] = [[], [], new Map()];
  let [bytes, manifestBytes] = [MANIFEST_ENTRY_BYTES, 0];
  for (const { bundle, kept, keptBytes } of worn) {
    const dated = bundle.dated.filter(({ id }) => kept.has(id));
    const lines = MANIFEST_ENTRY_BYTES * kept.size;
    bytes += keptBytes + lines;
    manifestBytes += dated.reduce((sum, it) => sum + it.bytes.length, lines);
    const isOver =
      bytes > Math.min(bytesMax, IN_BACKUP.usualBytes) ||
      manifestBytes > MANIFEST_BYTES_MAX / 2 ||
      batches.length + dated.length > BUNDLE_BATCHES_MAX;
    // The needed items of a single bundle always fit into a new bundle.
    if (isOver && batches.length + files.size > 0) break;
    batches.push(...dated.map((it) => it.bytes));
    times.push(...dated.map((it) => it.timeMs));
    for (const [hash, size] of bundle.files) if (kept.has(hash)) files.set(hash, size);
  }
  if (batches.length + files.size === 0) return undefined;
  const either: BundleContent['get'] = async (...part) =>
    (await get(...part)) ?? stored.get(...part);
  return { batches, times, files, get: either };
}
