// Represents one file as this device stores it, completely or in part, with the rows that persist it. A block's bit is
// set only after the block was verified and written.

import { SerialQueue } from '@rockpool/async/serial-queue';
import {
  array,
  BLOCK_BYTES,
  type Bytes,
  blockCount,
  blockLength,
  bytes,
  bytesUpTo,
  decodeCbor,
  encodeCbor,
  FILE_BYTES_MAX,
  fromHex,
  LEAVES_PER_FRAME_MAX,
  map,
  oneOf,
  text,
  toHex,
  uint,
} from '@rockpool/protocol';
import type { BlobPort, StorePort } from '../../base/ports.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';
import { Bitfield } from './bitfield.ts';
import type { FileTotals, Totals } from './file-totals.ts';
import { decodeFileUse, encodeFileUse, newFileUse } from './file-use.ts';
import { readFirstVersionHashes } from './first-version-hashes.ts';
import type { HashPages } from './hash-pages.ts';
import { HashTree } from './hash-tree.ts';
import { type PrefetchBlocks, prefetchProofs } from './prefetch-blocks.ts';
import { type ProofVerifier, proofVerifier } from './proof-verifier.ts';

const USERS_STORED_MAX = 32;
const POOLS_STORED_MAX = 64;
const flag = oneOf(0, 1);
const rowSchema = map({
  v: oneOf(1),
  size: uint(FILE_BYTES_MAX),
  blob: text(64),
  bits: bytesUpTo(FILE_BYTES_MAX / BLOCK_BYTES / 8),
  /** These users' devices sent the file to this device or, if this device offered the file, received it. */
  users: array(bytes(32), USERS_STORED_MAX),
  /** The devices of these pools may download the file from this device. */
  pools: array(bytes(32), POOLS_STORED_MAX),
  /** Counts the rows with hashes in the first version's format; see first-version-hashes.ts. */
  parts: uint(),
  wanted: flag,
  throughServer: uint(),
});
const ROW_BYTES_MAX = 1024 * 1024;

export interface FileStores {
  readonly store: StorePort;
  readonly writer: RowWriter;
  readonly blobs: BlobPort;
  readonly pages: HashPages;
  /** The totals exist only on a platform that need not read all rows at startup. */
  readonly totals?: FileTotals;
}

/** The id includes the size, because the root hash does not determine it and an offer may claim any size. */
export function fileId(root: Bytes, size: number): string {
  return `${toHex(root)}/${size}`;
}

export class SharedFile {
  readonly root: Bytes;
  readonly id: string;
  readonly size: number;
  readonly blocks: number;
  readonly blob: string;
  readonly stored: Bitfield;
  /** Is true if the file was requested, or is downloaded automatically. */
  wanted = false;
  use = newFileUse();
  /** Blocks that were stored before the file's root was known. The Merkle proof of the next block will verify them. */
  prefetch: PrefetchBlocks | undefined;
  bytesThroughServer = 0;
  /** These users' devices sent the file to this device or, if this device offered the file, received it. The ids are in hex. */
  readonly users = new Set<string>();
  /**
   * The devices of these pools (ids in hex) may download the file from this device. They are the pools in which this
   * device offered the file or received verified blocks of it. An offer of the same root in another pool gives no
   * access.
   */
  readonly servedPools = new Set<string>();
  readonly #stores: FileStores;
  readonly #hashes: HashTree;
  #verify: ProofVerifier | undefined;
  /** Saves run one at a time, because an older row written last would undo newer bits. */
  #saves = new SerialQueue();
  /**
   * Resolves when the hashes have the current format. Undefined until their conversion from the first version's format
   * has started.
   */
  #hashesMigrated: Promise<void> | undefined = Promise.resolve();

  constructor(root: Bytes, size: number, blob: string, stores: FileStores) {
    this.root = root;
    this.id = fileId(root, size);
    this.size = size;
    this.blob = blob;
    this.blocks = blockCount(size);
    this.stored = new Bitfield(this.blocks);
    this.#stores = stores;
    this.#hashes = new HashTree(stores.pages, blob, this.blocks);
  }

  get complete(): boolean {
    return this.stored.full;
  }

  /** Is true if the file is read in place, and its original was moved, changed or deleted. Never write to it then. */
  get isLost(): boolean {
    return this.use.isInPlace && !this.complete;
  }

  get bytesHeld(): number {
    const last = this.blocks - 1;
    if (last < 0 || !this.stored.has(last)) return this.stored.count * BLOCK_BYTES;
    return (this.stored.count - 1) * BLOCK_BYTES + blockLength(this.size, last);
  }

  /** Returns the space that the file takes in this device's store. */
  get bytesStored(): number {
    if (this.use.isInPlace) return 0;
    return Math.max(this.bytesHeld, (this.prefetch?.leaves.length ?? 0) * BLOCK_BYTES);
  }

  /** Returns this file's contribution to the sums in FileTotals. */
  get share(): Totals {
    const { isInPlace, wasSpare } = this.use;
    return { files: 1, bytes: isInPlace ? 0 : this.bytesHeld, spare: Number(wasSpare) };
  }

  /** Resolves with the sibling hashes of a block, or with undefined if they are unknown. */
  async proof(block: number): Promise<readonly Bytes[] | undefined> {
    await this.#migrateHashes();
    return this.#hashes.proof(block);
  }

  /** Resolves with as many leaf hashes as fit in one frame. The file must be complete, and have several blocks. */
  async leaves(from: number): Promise<Bytes> {
    await this.#migrateHashes();
    return this.#hashes.leaves(from, LEAVES_PER_FRAME_MAX);
  }

  /**
   * Verifies the leaf hash of a block. A valid leaf is stored with its proof, so that the block can be proven to other
   * devices.
   */
  async verifyLeaf(block: number, leaf: Bytes, proof: readonly Bytes[]): Promise<boolean> {
    this.#verify ??= proofVerifier(this.root, this.blocks);
    if (!this.#verify(leaf, block, proof)) return false;
    await this.#migrateHashes();
    await this.#hashes.addProof(block, leaf, proof);
    if (block === this.prefetch?.leaves.length)
      await this.#provePrefetch(this.prefetch, { leaf, proof });
    return true;
  }

  /** [FILE-10] Prefetched blocks without a valid proof stay missing, and are downloaded again. */
  async #provePrefetch(
    prefetch: PrefetchBlocks,
    next: Parameters<typeof prefetchProofs>[2],
  ): Promise<void> {
    await prefetch.written;
    const proofOf = prefetchProofs(prefetch.leaves, this.blocks, next);
    for (const [block, leaf] of prefetch.leaves.entries()) {
      if (await this.verifyLeaf(block, leaf, proofOf(block))) this.stored.set(block);
    }
    this.prefetch = undefined;
  }

  write(block: number, data: Bytes): Promise<void> {
    return this.#stores.blobs.write(this.blob, block * BLOCK_BYTES, data);
  }

  /** Resolves with undefined if the block cannot be read. */
  async readBlock(block: number): Promise<Bytes | undefined> {
    const length = blockLength(this.size, block);
    const reading = this.#stores.blobs.read(this.blob, block * BLOCK_BYTES, length);
    // The error can be dropped, because the blob port logs its own failures.
    const data = await reading.catch(() => undefined);
    return data?.length === length ? data : undefined;
  }

  /** Saves all changes. A block is never recorded as stored before its content and hashes are durable. */
  save(): Promise<void> {
    return this.#saves.run(() => this.#save());
  }

  async #save(): Promise<void> {
    const { blobs, writer } = this.#stores;
    if (this.complete) this.#verify = undefined;
    if (this.isLost) return;
    const [row, use, share] = [this.#row(), encodeFileUse(this.use), this.share];
    await this.#migrateHashes();
    await blobs.flush(this.blob);
    this.#stores.totals?.onWritten(this.id, share);
    await Promise.all([
      this.#hashes.save(writer),
      writer.put(rowKeys.file(this.id), row),
      writer.put(rowKeys.fileUse(this.id), use),
    ]);
  }

  /** Returns the same file without any blocks. The new object's row is saved only after the pending saves of this object. */
  withoutContent(blob: string): SharedFile {
    const empty = new SharedFile(this.root, this.size, blob, this.#stores);
    empty.#saves = this.#saves;
    const { offers, offeredMs } = this.use;
    Object.assign(empty.use, { isDeclined: true, offers, offeredMs });
    return empty;
  }

  /** Returns the same file marked as having lost its original. The result is never saved. */
  withoutOriginal(): SharedFile {
    const lost = this.withoutContent(this.blob);
    lost.use.isInPlace = true;
    return lost;
  }

  /** Takes over `isKept`, the offers and the served pools from `other`, the copy of the file that this one replaces. */
  replaces(other: SharedFile): void {
    const { isKept, offers } = other.use;
    Object.assign(this.use, { isKept, offers });
    this.#saves = other.#saves;
    for (const pool of other.servedPools) this.servedPools.add(pool);
  }

  /**
   * Deletes the file from this device. `written` resolves when the pending block writes are done. It is awaited first,
   * because a late write would recreate the blob.
   */
  async remove(written?: Promise<unknown>): Promise<void> {
    const { writer } = this.#stores;
    await this.#saves.settled();
    this.#stores.totals?.onWritten(this.id);
    await Promise.all(
      [rowKeys.file, rowKeys.fileUse].map((key) => writer.put(key(this.id), undefined)),
    );
    await written;
    await this.removeContent();
  }

  /** Deletes the content only, because the row belongs to another copy of the file. */
  async removeContent(): Promise<void> {
    await this.#hashes.remove(this.#stores.writer);
    await this.#stores.blobs.remove(this.blob);
  }

  #migrateHashes(): Promise<void> {
    this.#hashesMigrated ??= this.#rewriteFirstVersionHashes().catch((cause) => {
      this.#hashesMigrated = undefined;
      throw cause;
    });
    return this.#hashesMigrated;
  }

  async #rewriteFirstVersionHashes(): Promise<void> {
    const { store, writer } = this.#stores;
    const keys = await readFirstVersionHashes(
      { store, id: this.id, stored: this.stored },
      this.#hashes,
    );
    if (keys.length === 0) return;
    const changes = keys.map((key) => writer.put(key, undefined));
    await Promise.all([this.#hashes.save(writer), ...changes]);
  }

  /** Records whether a block was transferred through the relay or through a member's device. */
  countPath(peer: { readonly relayed: boolean; readonly through?: string }, bytes: number): void {
    if (peer.relayed) this.bytesThroughServer += bytes;
    this.use.isThroughMember ||= peer.through !== undefined;
  }

  #row(): Bytes {
    return encodeCbor({
      v: 1,
      size: this.size,
      blob: this.blob,
      bits: this.stored.bits,
      users: [...this.users]
        .slice(0, USERS_STORED_MAX)
        .flatMap((id) => [fromHex(id) ?? new Uint8Array(32)]),
      pools: [...this.servedPools]
        .slice(0, POOLS_STORED_MAX)
        .flatMap((id) => [fromHex(id) ?? new Uint8Array(32)]),
      parts: 0,
      wanted: this.wanted ? 1 : 0,
      throughServer: this.bytesThroughServer,
    });
  }

  /**
   * Restores a file from its row and the row of its FileUse. Resolves with undefined if the file's row is invalid. The
   * stored blocks count only if `hasContent` confirms that the content still exists.
   */
  static async restore(
    [key, row, useRow]: readonly [key: string, row: Bytes, useRow?: Bytes | undefined],
    stores: FileStores,
    hasContent: (blob: string) => Promise<boolean>,
  ): Promise<SharedFile | undefined> {
    const decoded = decodeCbor(row, rowSchema, ROW_BYTES_MAX);
    const [root = ''] = key.slice(rowKeys.files.length).split('/');
    const hash = fromHex(root);
    if (!decoded.ok || hash === undefined) return undefined;
    const stored = decoded.value;
    const file = new SharedFile(hash, stored.size, stored.blob, stores);
    file.wanted = stored.wanted === 1;
    file.use = decodeFileUse(useRow);
    if (file.use.isInPlace && (await stores.blobs.size(file.blob)) !== file.size)
      return file.withoutOriginal();
    if (stored.size > 0 && !(await hasContent(stored.blob))) return file;
    file.stored.merge(0, stored.bits);
    for (const user of stored.users) file.users.add(toHex(user));
    for (const pool of stored.pools) file.servedPools.add(toHex(pool));
    file.bytesThroughServer = stored.throughServer;
    if (file.blocks > 1 && (file.complete || stored.parts > 0)) file.#hashesMigrated = undefined;
    return file;
  }
}
