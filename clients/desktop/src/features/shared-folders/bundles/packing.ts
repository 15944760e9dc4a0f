// [FOLD-19] Chooses the batches and files that go into a bundle.

import {
  type BundleContent,
  decodeStoredBatch,
  MANIFEST_BYTES_MAX,
  MANIFEST_ENTRY_BYTES,
  packedBytesOf,
} from '@rockpool/client-core/folders';
import type { Bytes } from '@rockpool/protocol';
import { BUNDLE_BATCHES_MAX } from '@rockpool/protocol/limits';
import type { Summary } from '../batches.ts';
import type { FolderContext } from '../folder-context.ts';
import type { Ledger } from '../ledger.ts';
import { BUNDLES } from '../limits.ts';
import { pace } from '../pace.ts';
import { readChunk } from '../read-chunk.ts';

export interface Packed {
  readonly batches: Bytes[];
  /** Maps each file's hash to the file's size. */
  readonly files: Map<string, number>;
}

export interface Packing {
  /** The batch ids are in the order in which the batches should be sent. */
  readonly ids: readonly string[];
  /**
   * This is the size of the largest bundle that can ever be sent. A file that does not fit together with its batch is
   * omitted.
   */
  readonly bytesMax: number;
  /** Returns the space that is currently available for the batch. A batch that needs more space waits for a later bundle. */
  freeBytesFor(id: string): number;
  /** Content with these hashes is omitted, usually because the recipients already have the content. */
  readonly had: Pick<ReadonlySet<string>, 'has'>;
  readonly stop: AbortSignal;
}

export async function pack(ledger: Ledger, packing: Packing): Promise<Packed> {
  const packed: Packed = { batches: [], files: new Map() };
  let [bytes, manifestBytes] = [MANIFEST_ENTRY_BYTES, 0];
  for (const id of packing.ids) {
    await pace(packing.stop);
    const batch = ledger.batches.get(id);
    if (batch === undefined) continue;
    const files = [...filesOf(ledger, id, batch, packing)].filter(([it]) => !packed.files.has(it));
    const lines = batch.length + MANIFEST_ENTRY_BYTES * (1 + files.length);
    const added = files.reduce((sum, [, size]) => sum + packedBytesOf(size), lines);
    if (bytes + added > Math.min(packing.bytesMax, packing.freeBytesFor(id))) continue;
    packed.batches.push(batch);
    for (const [hash, size] of files) packed.files.set(hash, size);
    [bytes, manifestBytes] = [bytes + added, manifestBytes + lines];
    const isFull = bytes >= BUNDLES.usualBytes || manifestBytes >= MANIFEST_BYTES_MAX / 2;
    if (isFull || packed.batches.length === BUNDLE_BATCHES_MAX) break;
  }
  return packed;
}

export function contentOf(context: FolderContext, packed: Packed): BundleContent {
  const get = async (hash: string, chunk: number) => {
    context.stop.throwIfAborted();
    const content = readChunk(context, hash, chunk);
    return content && new Uint8Array(content);
  };
  return { ...packed, get };
}

/** Returns how many files of the batch do not fit into a bundle of `bytesMax` bytes. */
export function tooLargeFiles(ledger: Ledger, id: string, bytesMax: number): number {
  const batch = wholeBytesOf(ledger, id) > bytesMax ? ledger.batches.get(id) : undefined;
  if (batch === undefined) return 0;
  const had = new Set<string>();
  const count = (max: number) => filesOf(ledger, id, batch, { had, bytesMax: max }).size;
  return count(Infinity) - count(bytesMax);
}

/**
 * The sizes are cached, because a window asks for the state several times a second, and each request would otherwise
 * decode all batches.
 */
const wholeBytes = new WeakMap<Summary, number>();

/** Returns the size of a bundle with this batch and all content that the batch refers to. */
function wholeBytesOf({ batches }: Ledger, id: string): number {
  const summary = batches.summaryOf(id);
  if (summary === undefined) return 0;
  const known = wholeBytes.get(summary);
  if (known !== undefined) return known;
  const batch = batches.get(id);
  const bytes = (batch ? decodeStoredBatch(batch).changes : []).reduce(
    (sum, { size }) => sum + MANIFEST_ENTRY_BYTES + packedBytesOf(size),
    summary.size + 2 * MANIFEST_ENTRY_BYTES,
  );
  wholeBytes.set(summary, bytes);
  return bytes;
}

/**
 * Returns the files to pack with a batch. The smallest files come first, so that a file that is too large displaces no
 * other file.
 */
function filesOf(
  ledger: Ledger,
  id: string,
  batch: Bytes,
  { had, bytesMax }: Pick<Packing, 'had' | 'bytesMax'>,
) {
  const needed = decodeStoredBatch(batch).changes.filter(({ path, kind, size, data }) => {
    const isInIndex = ledger.index.versions(path).some((it) => it.batch === id);
    const isHere = Iterator.from(ledger.pathsOf(data)).some((it) => !ledger.held(it)?.isUnshared);
    return kind === 'file' && size > 0 && isInIndex && isHere && !had.has(data);
  });
  const files = new Map<string, number>();
  let bytes = batch.length + 2 * MANIFEST_ENTRY_BYTES;
  for (const { data, size } of needed.sort((a, b) => a.size - b.size)) {
    bytes += files.has(data) ? 0 : MANIFEST_ENTRY_BYTES + packedBytesOf(size);
    if (bytes <= bytesMax) files.set(data, size);
  }
  return files;
}

/**
 * Returns the hashes of the content that was, at `hadMs`, at the paths that these batches delete. Omitting that content
 * avoids resending a renamed directory. The result is a guess, which the receipts correct.
 */
export async function movedContent(
  ledger: Ledger,
  ids: readonly string[],
  hadMs: number,
  stop: AbortSignal,
): Promise<ReadonlySet<string>> {
  if (hadMs === 0) return new Set();
  const batches = ids.flatMap((id) => ledger.batches.get(id) ?? []);
  const changes = batches.flatMap((bytes) => decodeStoredBatch(bytes).changes);
  const deleted = new Set(changes.flatMap(({ kind, path }) => (kind === 'deleted' ? path : [])));
  if (deleted.size === 0 || !changes.some(({ kind }) => kind === 'file')) return new Set();
  const before = new Map<string, string>();
  const owed = new Set(ids);
  for (const { id, madeMs, changes } of await ledger.batches.history(stop)) {
    if (madeMs >= hadMs) break;
    if (owed.has(id)) continue;
    for (const { path, data } of changes) if (data && deleted.has(path)) before.set(path, data);
  }
  return new Set(before.values());
}
