// [BOX-17] Downloads file blocks from the mailbox or the backup, if no connected device sends them quickly enough.
// [BOX-19] If this device already has the file from another pool, it downloads only a few sample blocks, as proof that
// the sender has the file and not just its hash.

import { BLOCK_BYTES, type Bytes, leafInput } from '@rockpool/protocol';
import { mergeRanges, type Range } from '@rockpool/protocol/mailbox';
import { sampleBlocks } from '../blocks/files/sample-blocks.ts';
import type { OpenPool } from '../pool/open-pool.ts';
import { type BackupRoute, covers, pointerOf } from './file-routes.ts';
import { READ_BLOCKS_MAX } from './limits.ts';
import type { Namespace, Slice, SliceAnswer } from './namespace.ts';
import {
  cipherFor,
  comesFromBackup,
  isRecent,
  type OfferedFile,
  type Offers,
  openBlock,
  Pace,
} from './offers.ts';
import type { OwnStatusFields } from './statuses.ts';
import type { Source, StreamIndex } from './stream-index.ts';

type FileSlice = Slice & Source & { readonly offer: OfferedFile; readonly isSample: boolean };
type OpenedBlock = NonNullable<Awaited<ReturnType<typeof openBlock>>>;

/** Two requests overlap, so that one answer is verified and stored while the next answer arrives. */
const REQUESTS_AT_ONCE = 2;

export class FileFetcher {
  /** This is true if the device was waiting for any file when `tags` was last called. */
  isWaiting = false;
  readonly #openPool: OpenPool;
  readonly #namespace: Namespace;
  readonly #index: StreamIndex;
  readonly #offers: Offers;
  readonly #pace: Pace;
  /** Maps a stream id to the blocks that did not arrive or were invalid, and to the stream's version at that time. */
  readonly #failed = new Map<
    string,
    { readonly version: number; readonly ranges: readonly Range[] }
  >();
  /** The set has the blocks that are being downloaded, each as `FILE/BLOCK`. */
  readonly #inFlight = new Set<string>();
  /** Maps an entry id to the valid blocks of a sample that is not complete yet. */
  readonly #sampled = new Map<string, Set<number>>();
  /** The streams with a pointer (a note that the file is in the backup) at the last check, as `STREAM/VERSION`. */
  #pointers = new Set<string>();

  constructor(openPool: OpenPool, namespace: Namespace, index: StreamIndex, offers: Offers) {
    this.#openPool = openPool;
    this.#namespace = namespace;
    this.#index = index;
    this.#offers = offers;
    this.#pace = new Pace(openPool.deps.platform.clock, READ_BLOCKS_MAX);
  }

  /**
   * Returns the file lists for the status that this device publishes in the mailbox: the recent files that it has, and
   * those that it wants. Files are given by their tags (short hashes), newest first.
   */
  tags(backup: BackupRoute): Pick<OwnStatusFields, 'has' | 'wants' | 'lacksBackup'> {
    const openPool = this.#openPool;
    const offers = this.#offers.all().toReversed();
    const wanted = offers.filter((it) => this.#isWanted(it));
    this.isWaiting = wanted.length > 0;
    const isUnreadable = this.isWaiting && backup.isUnreadable;
    // [BOX-25] Other devices are not asked for a file that this device can download from the backup.
    const isAskedFor = (offer: OfferedFile) =>
      ['due', 'absent'].includes(backup.stateOf(offer)) ||
      (isUnreadable && comesFromBackup(openPool, offer));
    const wants = tagsOf(wanted.filter(isAskedFor));
    return {
      has: tagsOf(
        offers.filter((it) => isRecent(openPool, it) && openPool.files.hasCome(it.entry.id)),
      ),
      wants,
      ...(isUnreadable && wants.length > 0 && { lacksBackup: 1 }),
    };
  }

  /** [BOX-24] Returns whether the mailbox has a new pointer, which says that a missing file is in the backup. */
  hasNewPointer(): boolean {
    const before = this.#pointers;
    const pointers = this.#listedAndLacking().flatMap((offer) =>
      this.#index
        .ofFile(offer.entry.id)
        .filter(({ stream }) => covers(stream.ranges, pointerOf(offer)))
        .map(({ stream }) => `${stream.id}/${stream.version}`),
    );
    this.#pointers = new Set(pointers);
    return pointers.some((it) => !before.has(it));
  }

  /** Returns whether this device would download a block of the file now, if the namespace listed that block. */
  awaits(offer: OfferedFile): boolean {
    if (this.#openPool.files.hasCome(offer.entry.id)) return false;
    const [block] = this.#missingBlocks(offer);
    return block !== undefined;
  }

  #listedAndLacking(): readonly OfferedFile[] {
    if (this.#index.fileEntries().length === 0) return [];
    return this.#offers
      .all()
      .filter(
        ({ entry }) =>
          !this.#openPool.files.hasCome(entry.id) && this.#index.ofFile(entry.id).length > 0,
      );
  }

  /** Returns the tags of the wanted files with a listed block that did not arrive or was invalid. */
  failedTags(): readonly Bytes[] {
    if (this.#failed.size === 0) return [];
    const hasFailed = ({ entry }: OfferedFile) =>
      this.#index.ofFile(entry.id).some(({ stream }) => this.#failedIn(stream).length > 0);
    return tagsOf(this.#offers.all().filter((it) => this.#isWanted(it) && hasFailed(it)));
  }

  /** The status must not reveal that this device has the file from another pool, or is downloading it in another pool. */
  #isWanted({ entry, file }: OfferedFile): boolean {
    const { files } = this.#openPool;
    return (file.complete ? !files.hasCome(entry.id) : file.wanted) && files.wouldFetch(entry.id);
  }

  /** Resolves with true if any blocks were requested. */
  async fetch(): Promise<boolean> {
    for (const id of this.#failed.keys())
      if (!this.#namespace.streams.has(id)) this.#failed.delete(id);
    const results = await Promise.allSettled(
      Array.from({ length: REQUESTS_AT_ONCE }, () => this.#fetchAll()),
    );
    for (const result of results) if (result.status === 'rejected') throw result.reason;
    return results.some((result) => result.status === 'fulfilled' && result.value);
  }

  async #fetchAll(): Promise<boolean> {
    for (let hasAsked = false; ; hasAsked = true) {
      const slices = this.#nextSlices();
      if (slices.length === 0) return hasAsked;
      const blocks = slices.flatMap(({ offer, range: [from, to] }) =>
        Array.from({ length: to - from }, (_, at) => `${offer.file.id}/${from + at}`),
      );
      for (const block of blocks) this.#inFlight.add(block);
      try {
        await this.#openPool.deps.platform.transferLimits?.acquire(
          'down',
          blocks.length * BLOCK_BYTES,
        );
        const answers = await this.#pace.time(() => this.#namespace.read(slices));
        await Promise.all(answers.map((answer) => this.#store(answer)));
      } finally {
        for (const block of blocks) this.#inFlight.delete(block);
      }
    }
  }

  /** Returns the blocks for one request. The smallest files come first, so that a photo does not wait behind a film. */
  #nextSlices(): readonly FileSlice[] {
    const offers = this.#listedAndLacking();
    const { exchange } = this.#openPool.deps.swarm;
    // If peers are also sending some of the files, the one that they would send last is downloaded first.
    const inOrder = offers
      .map((offer) => ({ offer, turn: exchange.turnOf(offer.file.id) ?? Number.MAX_SAFE_INTEGER }))
      .sort((a, b) => b.turn - a.turn || a.offer.file.size - b.offer.file.size);
    const slices: FileSlice[] = [];
    let count = 0;
    for (const { offer } of inOrder) {
      const sources = this.#index.ofFile(offer.entry.id);
      for (const block of this.#missingBlocks(offer)) {
        if (count >= this.#pace.blocks) return slices;
        const source = sources.find(
          ({ stream }) => has(stream.ranges, block) && !has(this.#failedIn(stream), block),
        );
        if (source === undefined || this.#inFlight.has(`${offer.file.id}/${block}`)) continue;
        const last = slices.at(-1);
        if (last?.stream === source.stream && last.range[1] === block)
          slices[slices.length - 1] = { ...last, range: [last.range[0], block + 1] };
        else
          slices.push({
            ...source,
            offer,
            isSample: offer.file.complete,
            range: [block, block + 1],
          });
        count++;
      }
    }
    return slices;
  }

  #missingBlocks(offer: OfferedFile): Iterable<number> {
    const { entry, file } = offer;
    const onlyForReads = this.#namespace.isBackup && !comesFromBackup(this.#openPool, offer);
    if (!file.complete)
      return this.#openPool.deps.swarm.exchange.unservedBlocks(file.id, onlyForReads);
    return onlyForReads ? [] : this.#missingOfSample(entry.id, file);
  }

  #missingOfSample(entryId: string, file: OfferedFile['file']): readonly number[] {
    return sampleBlocks(file).filter((block) => !this.#sampled.get(entryId)?.has(block));
  }

  #failedIn({ id, version }: Source['stream']): readonly Range[] {
    const failed = this.#failed.get(id);
    return failed?.version === version ? failed.ranges : [];
  }

  async #store({ slice, items, isComplete }: SliceAnswer<FileSlice>): Promise<void> {
    const { offer, isSample, stream, key, range } = slice;
    const { files, deps } = this.#openPool;
    const { entry, file } = offer;
    const cipher = cipherFor(offer, key);
    const audiences = files.audiences(
      entry.whisperTo && { from: entry.author.userId, to: entry.whisperTo.userId },
    );
    const end = isComplete ? range[1] : Math.min(range[1], Math.max(...items.map(({ to }) => to)));
    const store = async (block: number) => {
      const item = items.find(({ from }) => from === block);
      const opened = item && (await openBlock(cipher, item, item.data));
      const isValid =
        opened &&
        (await (isSample
          ? this.#addToSample(offer, audiences, block, opened)
          : deps.swarm.exchange.addBlock(file.id, audiences, { block, ...opened })));
      if (isValid) return;
      const ranges = mergeRanges([...this.#failedIn(stream), [block, block + 1]]);
      this.#failed.set(stream.id, { version: stream.version, ranges });
    };
    await Promise.all(Array.from({ length: end - range[0] }, (_, at) => store(range[0] + at)));
  }

  /** Resolves with false if the block is not valid. */
  async #addToSample(
    { entry, file }: OfferedFile,
    audiences: readonly string[],
    block: number,
    { data, proof }: OpenedBlock,
  ): Promise<boolean> {
    const { platform, swarm } = this.#openPool.deps;
    const leaf = await platform.crypto.sha256(leafInput(data));
    if (!(await file.verifyLeaf(block, leaf, proof))) return false;
    this.#sampled.set(entry.id, (this.#sampled.get(entry.id) ?? new Set<number>()).add(block));
    if (this.#missingOfSample(entry.id, file).length > 0) return true;
    this.#sampled.delete(entry.id);
    swarm.exchange.serveProven(file.id, audiences);
    // If the complete sample has not made the file available in this pool, the block is reported as invalid. Otherwise
    // the sample would be downloaded again and again.
    return this.#openPool.files.hasCome(entry.id);
  }
}

function has(ranges: readonly Range[], block: number): boolean {
  return ranges.some(([from, to]) => from <= block && block < to);
}

function tagsOf(offers: readonly OfferedFile[]): readonly Bytes[] {
  return offers.map(({ tag }) => tag);
}
