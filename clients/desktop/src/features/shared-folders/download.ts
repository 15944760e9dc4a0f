// Builds one version of a file under a temporary name, from blocks on this disk and blocks from other devices.

import {
  closeSync,
  constants,
  fchmodSync,
  fstatSync,
  fsync,
  ftruncateSync,
  futimesSync,
  openSync,
  unlinkSync,
  writeSync,
} from 'node:fs';
import { promisify } from 'node:util';
import { freeBuffer } from '@rockpool/client-core';
import {
  blockBytesOf,
  blockCountOf,
  HASH_BYTES,
  hashAt,
  isSameContent,
  lengthOf,
} from '@rockpool/client-core/folders';
import { type Bytes, equalRefs } from '@rockpool/protocol';
import { FOLDER_CHUNK, type FolderChange } from '@rockpool/protocol/live';
import { markAsDownloaded } from '@rockpool/system/download-mark';
import { binPathOf } from './bin.ts';
import { readBlock, sha256 } from './blocks.ts';
import type { FolderContext } from './folder-context.ts';
import { BLOCKS_AT_ONCE_MAX, FREE_BYTES_MIN } from './limits.ts';
import { pace } from './pace.ts';
import { Problem, reasonOf } from './problem.ts';
import { UNFINISHED_PATH } from './tree.ts';

const WRITE_FLAGS = constants.O_RDWR | constants.O_CREAT | constants.O_NOFOLLOW;
const syncFile = promisify(fsync);

export interface Downloaded {
  readonly target: FolderChange;
  readonly hashes: string | undefined;
}

type Wanted = Pick<FolderChange, 'kind' | 'size' | 'data'>;

/**
 * Describes a local file that may contain blocks of the target. If `blocks` is omitted, each block is expected at the
 * same offset as in the target.
 */
interface Donor {
  readonly file: number;
  readonly size: number;
  readonly isTarget?: true;
  readonly blocks?: ReadonlyMap<string, number>;
}

/**
 * The temporary path is the same for all versions of a file, so an interrupted download leaves only one file, whose blocks the
 * next download reuses.
 */
export function unfinishedPathOf(path: string): string {
  return `${UNFINISHED_PATH}/${sha256(Buffer.from(path)).slice(0, 32)}`;
}

export function withExecuteBits(mode: number, isExecutable: boolean): number {
  return isExecutable ? (mode & 0o777) | ((mode & 0o444) >> 2) : mode & 0o666;
}

/** Resolves when the file is complete and durable. `promised` counts the space that running downloads need. */
export async function download(
  context: FolderContext,
  target: FolderChange,
  promised: { bytes: number },
  onFilled: (bytes: number) => void,
): Promise<Downloaded> {
  const { tree } = context;
  const path = unfinishedPathOf(target.path);
  let left = tree.stat(path);
  // A leftover file with several links is discarded, because after a crash in `place` the leftover is a hard link to
  // the person's file.
  if (left !== undefined && (left.nlink > 1 || (left.mode & 0o600) !== 0o600)) {
    unlinkSync(tree.at(path));
    left = undefined;
  }
  const neededBytes = target.size - (left?.blocks ?? 0) * 512;
  if (tree.freeBytes() - promised.bytes - neededBytes < FREE_BYTES_MIN)
    throw new Problem('diskFull');
  using files = new DisposableStack();
  promised.bytes += neededBytes;
  files.defer(() => {
    promised.bytes -= neededBytes;
  });
  const donors = openDonors(context, target, files);
  const holders = donors.length + context.sources.size + context.bundles.size;
  if (holders === 0 && !context.backup?.isOn && target.size > 0) throw new Problem('unavailable');
  const hashes = await hashesOf(context, target);
  let opened: number | undefined;
  // The file is created with its first block, so a download that gets no block leaves nothing behind.
  const open = () => {
    opened ??= files.adopt(openSync(tree.at(path), WRITE_FLAGS, 0o666), closeSync);
    return opened;
  };
  if (left !== undefined) {
    ftruncateSync(open(), target.size);
    donors.unshift({ file: open(), size: target.size, isTarget: true });
  }
  await fill(context, target, { open, donors, hashes: hashes ?? target.data }, onFilled);
  const file = open();
  if (!isByThisPerson(context, target)) await markAsDownloaded([tree.at(path)]);
  // The replaced file's permissions are kept, so that a private file stays private.
  const before =
    context.ledger.held(target.path)?.kind === 'file' ? tree.stat(target.path) : undefined;
  const { mode } = before?.isFile() ? before : fstatSync(file);
  try {
    futimesSync(file, new Date(), target.modifiedMs / 1000);
    fchmodSync(file, withExecuteBits(mode, target.isExecutable));
  } catch (error) {
    // Some file systems store neither times nor permissions.
    reasonOf(error);
  }
  await syncFile(file);
  return { target, hashes };
}

/**
 * Returns true if one of this person's devices wrote the version. Such files are not marked as downloaded, because
 * office programs open marked files read-only.
 */
function isByThisPerson({ ledger, pool }: FolderContext, target: FolderChange): boolean {
  const { knownDevice, self } = pool().deps;
  const version = ledger.index.versions(target.path).find((it) => isSameContent(it, target));
  const [author, me] = [ledger.batches.authorOf(version?.batch) ?? '', self].map(knownDevice);
  return author !== undefined && me !== undefined && equalRefs(author.user, me.user);
}

/** Returns true if this device, a connected device or the backup has the content. */
export async function isAvailable(context: FolderContext, target: Wanted): Promise<boolean> {
  const { kind, size, data } = target;
  if (kind !== 'file' || size === 0 || context.ledger.has(data) || context.bin.find(data))
    return true;
  try {
    const hash = hashAt((await hashesOf(context, target)) ?? data, 0);
    await fetchChunk(context, target, FOLDER_CHUNK.firstBlock, { hash, length: lengthOf(size, 0) });
    return true;
  } catch (error) {
    if (reasonOf(error) !== 'unavailable') throw error;
    return false;
  }
}

async function hashesOf(context: FolderContext, target: Wanted): Promise<string | undefined> {
  const count = blockCountOf(target.size);
  if (count === 1) return undefined;
  const [twin = ''] = context.ledger.pathsOf(target.data);
  const here = context.ledger.held(twin)?.hashes ?? context.bin.find(target.data)?.hashes;
  if (here?.length === 2 * count * HASH_BYTES) return here;
  const expected = { hash: target.data, length: count * HASH_BYTES };
  return Buffer.from(await fetchChunk(context, target, FOLDER_CHUNK.hashes, expected)).toString(
    'hex',
  );
}

function openDonors(
  { tree, ledger, bin }: FolderContext,
  target: FolderChange,
  files: DisposableStack,
) {
  const donors: Donor[] = [];
  const add = (path: string | undefined, donor: Omit<Donor, 'file'>) => {
    if (path === undefined) return;
    try {
      donors.push({
        ...donor,
        file: files.adopt(tree.open(path, ledger.held(path)?.stamp), closeSync),
      });
    } catch (error) {
      reasonOf(error);
    }
  };
  const [twin] = ledger.pathsOf(target.data);
  const binned = bin.find(target.data);
  for (const path of [twin, binned && binPathOf(binned)]) add(path, { size: target.size });
  const old = ledger.held(target.path);
  if (old?.kind === 'file') {
    const places = Array.from({ length: blockCountOf(old.size) }, (_, block) => {
      return [hashAt(old.hashes ?? old.data, block), block] as const;
    });
    add(target.path, { size: old.size, blocks: new Map(places) });
  }
  return donors;
}

async function fill(
  context: FolderContext,
  target: FolderChange,
  { open, donors, hashes }: { open(): number; donors: readonly Donor[]; hashes: string },
  onFilled: (bytes: number) => void,
): Promise<void> {
  const count = target.size === 0 ? 0 : blockCountOf(target.size);
  const write = (block: number, content: Bytes) => {
    const start = block * blockBytesOf(target.size);
    for (let at = 0; at < content.length; ) {
      at += writeSync(open(), content, at, content.length - at, start + at);
    }
  };
  const fillBlock = async (block: number) => {
    await pace(context.stop);
    if (context.settings().isPaused) throw new Problem('changing');
    const expected = { hash: hashAt(hashes, block), length: lengthOf(target.size, block) };
    for (const donor of donors) {
      const at = donor.blocks === undefined ? block : donor.blocks.get(expected.hash);
      const content = at === undefined ? undefined : readBlock(donor.file, donor.size, at);
      if (content?.length !== expected.length || sha256(content) !== expected.hash) continue;
      if (!donor.isTarget) write(block, content);
      return onFilled(expected.length);
    }
    const content = await fetchChunk(context, target, FOLDER_CHUNK.firstBlock + block, expected);
    write(block, content);
    freeBuffer(content);
    onFilled(expected.length);
  };
  let next = 0;
  const errors: unknown[] = [];
  const work = async () => {
    while (next < count && errors.length === 0)
      await fillBlock(next++).catch((it) => errors.push(it));
  };
  // All workers must have ended before the file is closed.
  await Promise.all(Array.from({ length: Math.min(count, BLOCKS_AT_ONCE_MAX) }, work));
  if (errors.length > 0) throw errors[0];
}

async function fetchChunk(
  { sources, bundles, backup, stop }: FolderContext,
  target: Wanted,
  chunk: number,
  { hash, length }: { readonly hash: string; readonly length: number },
): Promise<Bytes> {
  for (const bundle of [...bundles]) {
    // A failed read is ignored, because the bundle may have just been withdrawn.
    const content = await bundle.get(target.data, chunk, length).catch(() => undefined);
    if (content?.length === length && sha256(content) === hash) return new Uint8Array(content);
  }
  for (const source of [...sources]) {
    const content = await source.get(target.data, chunk, length);
    stop.throwIfAborted();
    if (content?.length === length && sha256(content) === hash) return content;
    if (sources.delete(source)) sources.add(source);
  }
  const content = await backup?.get(target.data, chunk);
  stop.throwIfAborted();
  if (content?.length === length && sha256(content) === hash) return content;
  throw new Problem('unavailable');
}
