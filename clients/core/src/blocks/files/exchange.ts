// Exchanges file blocks with connected devices: tracks which device has which blocks, and runs downloads and uploads.
// Each connection belongs to one pool, and carries only files offered in that pool. In this file, `pool` may also mean
// the audience of a whispered file, which is one member's devices (audience.ts).

import { type Bytes, blockLength, type ChannelFrame, leafInput } from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import { failureOf } from '../../base/store/store-failure.ts';
import type { FileConnection, Peer } from '../../net/mesh/peer.ts';
import { FILES_SOUGHT_MAX, UNREADABLE_PAUSE_MS } from '../limits.ts';
import { TransferActivity } from './activity.ts';
import { audiencesOf, isServedTo } from './audience.ts';
import { BlockReuse, type ReuseDeps } from './block-reuse.ts';
import { Download, type DownloadDeps } from './download.ts';
import { DownloadQueue } from './download-queue.ts';
import type { FileRegistry } from './file-registry.ts';
import { type FileState, partialBlocksOf, serveIfOffered } from './file-state.ts';
import { HandedOutBlocks } from './handed-out.ts';
import {
  audiencesOfHaveFrame,
  type Have,
  haveFrames,
  haveNothing,
  newHaveFrames,
  sendHave,
  sendHaveNothing,
} from './have-frames.ts';
import type { KnownCopies } from './known-copies.ts';
import { setNoSpace, tellIfNoSpace } from './missing-space.ts';
import { PausedFiles } from './paused-files.ts';
import { ReceivedPrefetches, type ReceivedPrefetchesDeps } from './received-prefetches.ts';
import { reportProgress } from './report-progress.ts';
import { BlockRequests } from './requests.ts';
import { sampleOf } from './sample-blocks.ts';
import { FileSeeker } from './seeker.ts';
import { SentPrefetches } from './sent-prefetches.ts';
import { type ServingDeps, servedBlock } from './served-block.ts';
import type { SharedFile } from './shared-file.ts';
import { Speed } from './speed.ts';
import { Upload } from './upload.ts';

export interface ExchangeDeps
  extends Pick<ReceivedPrefetchesDeps, 'accepts' | 'newBlobName'>,
    ReuseDeps {
  readonly copies: KnownCopies;
  save(file: SharedFile): void;
  /** Calls `run` once the stored files with the given roots are in the registry, which may be at once. */
  whenLoaded(roots: readonly Bytes[], run: () => void): void;
  /** Is called when the state of the file with the given id has changed. */
  onChanged(id: string): void;
  onDownloaded(id: string): void;
  /** For a file read in place from the person's disk, marks it as lost if it was moved, changed or deleted. */
  checkOriginal(id: string): Promise<void>;
}

interface ProvenBlock {
  readonly block: number;
  readonly data: Bytes;
  readonly proof: readonly Bytes[];
}

interface PeerState {
  readonly uploads: Map<FileConnection, Upload>;
  readonly seeker: FileSeeker;
  readonly requests: BlockRequests;
}

export class BlockExchange {
  readonly sentPrefetches: SentPrefetches;
  readonly receivedPrefetches: ReceivedPrefetches;
  readonly #deps: ExchangeDeps;
  readonly #registry: FileRegistry;
  readonly #downloads = new DownloadQueue();
  readonly #peers = new Map<Peer, PeerState>();
  readonly #activity: TransferActivity;
  readonly #handedOut: HandedOutBlocks;
  readonly #reuse: BlockReuse;
  readonly #paused: PausedFiles;
  readonly #serving: ServingDeps;
  readonly #sharedDownloadDeps: Pick<DownloadDeps, 'platform' | 'request' | 'cancel'>;
  #requestCount = 0;
  #isStopped = false;

  constructor(deps: ExchangeDeps) {
    const { platform, accepts, newBlobName } = deps;
    this.#deps = deps;
    this.#registry = deps.registry;
    this.#activity = new TransferActivity(platform.clock, deps.onChanged);
    this.#handedOut = new HandedOutBlocks(platform);
    this.#serving = {
      clock: platform.clock,
      isConnected: (peer) => this.#peers.has(peer),
      onUnreadable: (fileState) => this.#onUnreadable(fileState),
      onSent: (fileState) => this.#activity.markActive(fileState),
    };
    this.#paused = new PausedFiles(platform.transferLimits, (denied) => {
      for (const fileState of denied)
        this.#afterCheckingOriginal(fileState.file, () => this.announce(fileState.file));
      for (const peer of this.#peers.keys()) this.onBulkReady(peer);
    });
    this.#sharedDownloadDeps = {
      platform,
      request: (peer, block) => this.#peers.get(peer)?.requests.send(block),
      cancel: (peer, transfer) => this.#peers.get(peer)?.requests.cancel(transfer),
    };
    this.sentPrefetches = new SentPrefetches(platform, () => this.#peers.keys());
    this.#reuse = new BlockReuse(deps);
    const watchPrefetch = (peer: Peer, size: number) => this.#reuse.watchPrefetch(peer, size);
    this.receivedPrefetches = new ReceivedPrefetches({
      ...this.#sharedDownloadDeps,
      accepts,
      newBlobName,
      watchPrefetch,
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#activity.stop();
    this.#reuse.stop();
    this.#paused.stop();
    this.receivedPrefetches.stop();
    for (const download of this.#downloads.all()) download.stop();
  }

  addPeer(peer: Peer): void {
    const hasEnoughDownloads = () => this.#downloads.countFrom(peer) >= FILES_SOUGHT_MAX;
    const { clock, transferLimits } = this.#deps.platform;
    const seeker = new FileSeeker(clock, peer, hasEnoughDownloads, this.#deps.copies);
    const requests = new BlockRequests(peer, () => this.#downloads.pumpSoon(), transferLimits);
    this.#peers.set(peer, { uploads: new Map(), seeker, requests });
    seeker.add(this.#registry.sharedWith(peer));
  }

  removePeer(peer: Peer): void {
    this.#peers.delete(peer);
    this.#reuse.leafRequests.removePeer(peer);
    this.receivedPrefetches.discard(peer);
    setNoSpace(this.#registry.sharedWith(peer), peer, false, this.#deps);
    for (const fileState of this.#registry.sharedWith(peer)) {
      fileState.partlyOn.delete(peer.device);
      if (this.#removeSource(fileState, peer)) this.#deps.onChanged(fileState.file.id);
    }
    this.#downloads.pumpSoon();
  }

  /** Returns false if the device was neither a source nor known to have the file. */
  #removeSource(fileState: FileState, peer: Peer): boolean {
    const wasHolder = fileState.connectedHolders.delete(peer);
    if (fileState.download?.removePeer(peer) !== true) return wasHolder;
    if (!fileState.download.hasSources) this.endDownload(fileState);
    return true;
  }

  onBulkReady(peer: Peer): void {
    this.onDrained(peer);
    this.receivedPrefetches.pump(peer);
    this.#downloads.pumpSoon();
  }

  onDrained(peer: Peer): void {
    for (const upload of this.#peers.get(peer)?.uploads.values() ?? []) upload.pump();
  }

  onExtraClosed(peer: Peer, connection: FileConnection): void {
    const state = this.#peers.get(peer);
    state?.uploads.delete(connection);
    state?.requests.onClosed(connection);
    this.onBulkReady(peer);
  }

  /** `via` is the connection on which the frame came. */
  onFrame(peer: Peer, frame: ChannelFrame, via: FileConnection = peer): void {
    const state = this.#peers.get(peer);
    if (state === undefined) return;
    switch (frame.type) {
      case 'seek':
        this.#deps.whenLoaded(frame.roots, () => {
          if (!this.#peers.has(peer)) return;
          for (const root of frame.roots) this.#answerSeek(peer, root, frame.all === 1);
        });
        break;
      case 'have':
        for (const fileState of this.#registry.ofRoot(frame.root))
          this.#onHave(peer, fileState, frame);
        this.#downloads.pumpSoon();
        break;
      case 'noRoom':
        setNoSpace(this.#registry.ofRoot(frame.root), peer, true, this.#deps);
        break;
      case 'request':
        this.#onRequest(peer, state, frame, via);
        break;
      case 'cancel':
        state.uploads.get(via)?.cancel(frame.transfer);
        break;
      case 'proof':
        state.requests.onProof(frame);
        break;
      case 'draft':
        this.receivedPrefetches.onPrefetch(peer, frame);
        break;
      case 'draftEnd':
        this.receivedPrefetches.onPrefetchEnd(peer, frame);
        break;
      default:
        this.#reuse.leafRequests.onFrame(peer, frame);
    }
  }

  onBulk(peer: Peer, bytes: Bytes): void {
    this.#activity.onReceived(bytes.length);
    this.#peers.get(peer)?.requests.onBulk(bytes);
  }

  /** Asks the devices of a pool for these files. */
  seek(pool: string, files: readonly FileState[]): void {
    for (const [peer, { seeker }] of this.#peers)
      if (audiencesOf(peer).includes(pool)) seeker.add(files);
  }

  /** Tells the devices that may download the file which blocks are here. */
  announce(file: SharedFile): void {
    this.#broadcastHave(file, haveFrames(file));
  }

  announceDeletion(file: SharedFile): void {
    this.#broadcastHave(file, [haveNothing(file.root)]);
  }

  /** Records that a device that is not connected has the whole file. `device` is an id in hex. */
  addHolder(id: string, device: string): void {
    const fileState = this.#registry.get(id);
    if (fileState === undefined || fileState.completeOn.has(device)) return;
    fileState.completeOn.add(device);
    this.#deps.onChanged(id);
  }

  /** [FILE-20] Returns the ids, in hex, of the devices that have confirmed a copy of the file. */
  copiesOf(id: string): readonly string[] {
    const isConnected = (device: string) =>
      this.#registry.get(id)?.completeOn.has(device) === true &&
      [...this.#peers.keys()].some((peer) => peer.device === device);
    return this.#deps.copies.of(id, isConnected);
  }

  /**
   * Returns a sort key that roughly tells when peers will send this file: files being received come before queued
   * files. Returns undefined if the file is neither being received nor queued.
   */
  turnOf(id: string): number | undefined {
    const download = this.#registry.get(id)?.download;
    if (download?.receiving) return download.lastRequest;
    return download?.isQueued ? this.#requestCount + download.file.size : undefined;
  }

  /**
   * Yields the missing blocks to fetch from a server, starting with those that a reader is waiting for. Yields nothing
   * while peers are sending fast enough.
   */
  *unservedBlocks(id: string, onlyForReads = false): Iterable<number> {
    const { file, download, otherWay, reads } = this.#registry.get(id) ?? {};
    if (file === undefined || reads === undefined || file.isLost || (!file.wanted && reads.isEmpty))
      return;
    if (download?.failure || otherWay?.failure) return;
    const isServed = download?.receiving || download?.isQueued;
    if (isServed && (!this.#activity.arePeersSlow || file.prefetch !== undefined)) return;
    // No other block is written before the prefetched blocks are proven.
    if (file.prefetch !== undefined) return yield file.prefetch.leaves.length;
    for (const block of reads.blocks()) if (!file.stored.has(block)) yield block;
    if (onlyForReads) return;
    if (isServed) return yield* download.blocksToShare();
    for (let block = 0; file.wanted && block < file.blocks; block++)
      if (!file.stored.has(block)) yield block;
  }

  /**
   * Stores a block that came from a server instead of a peer, and starts serving the file to `audiences`. Resolves with
   * false if the block is invalid. A storage failure is not thrown, but shown in the file's state.
   */
  async addBlock(
    id: string,
    audiences: readonly string[],
    { block, data, proof }: ProvenBlock,
  ): Promise<boolean> {
    const { platform, onChanged } = this.#deps;
    const fileState = this.#registry.get(id);
    if (fileState === undefined) return true;
    const { file } = fileState;
    const isWanted = () =>
      !this.#isStopped && this.#registry.get(id)?.file === file && !file.stored.has(block);
    if (block >= file.blocks || data.length !== blockLength(file.size, block)) return false;
    fileState.otherWay ??= { speed: new Speed(this.#now()), failure: undefined };
    const { otherWay } = fileState;
    try {
      const leaf =
        platform.crypto.leafHash?.(data) ?? (await platform.crypto.sha256(leafInput(data)));
      if (isWanted() && !(await file.verifyLeaf(block, leaf, proof))) return false;
      if (isWanted()) await file.write(block, data);
    } catch (cause) {
      logOf(platform, 'files').error('A block could not be stored.', cause);
      otherWay.failure = failureOf(cause);
      fileState.reads.cancel();
      onChanged(id);
      return true;
    }
    if (!isWanted()) return true;
    file.stored.set(block);
    fileState.download?.cancelDuplicates(block);
    serveIfOffered(fileState, audiences);
    otherWay.speed.add(data.length);
    this.#activity.markActive(fileState);
    this.#onProgress(fileState, () => this.announce(file));
    if (file.complete) this.#onComplete(fileState);
    return true;
  }

  /** [FILE-5] Serves a complete file to audiences that have proved that they have the file too. */
  serveProven(id: string, audiences: readonly string[]): void {
    const fileState = this.#registry.get(id);
    if (!fileState?.file.complete) return;
    this.endDownload(fileState);
    serveIfOffered(fileState, audiences);
    this.announce(fileState.file);
    this.#deps.save(fileState.file);
    this.#deps.onChanged(id);
  }

  endDownload(fileState: FileState): void {
    fileState.otherWay = undefined;
    if (fileState.download === undefined) return;
    fileState.download.stop();
    this.#downloads.remove(fileState.download);
    fileState.download = undefined;
  }

  #broadcastHave(file: SharedFile, frames: readonly Have[]): void {
    for (const peer of this.#peers.keys()) sendHave(peer, file, frames);
  }

  #answerSeek(peer: Peer, root: Bytes, isForAll: boolean): void {
    const known = this.#registry.ofRoot(root);
    setNoSpace(known, peer, false, this.#deps);
    const served = known.filter(({ file }) => isServedTo(peer, file));
    for (const { file } of served)
      this.#afterCheckingOriginal(file, () => sendHave(peer, file, haveFrames(file)));
    // [FILE-20] The answer is the same for a file that is unknown, deleted, or stored only for other audiences.
    if (isForAll && served.every(({ file }) => file.stored.count === 0))
      sendHaveNothing(peer, root);
  }

  /**
   * If the file is read in place from the person's disk, checks that it is still there before `tell` announces it. A
   * peer that hears that this device has the file may delete its own copy.
   */
  #afterCheckingOriginal(file: SharedFile, tell: () => void): void {
    const tellIfSame = () => this.#registry.get(file.id)?.file === file && tell();
    if (file.use.isInPlace)
      this.#deps
        .checkOriginal(file.id)
        .then(
          tellIfSame,
          logOf(this.#deps.platform, 'files').warning('An original was not checked.'),
        );
    else tellIfSame();
  }

  /**
   * Handles a request that was refused because the block could not be read. The file is announced again after a pause,
   * because the peer does not retry a refused block until then.
   */
  #onUnreadable(fileState: FileState): void {
    const { file } = fileState;
    this.#deps
      .checkOriginal(file.id)
      .catch(logOf(this.#deps.platform, 'files').warning('An original was not checked.'));
    if (fileState.isAnnouncing) return;
    fileState.isAnnouncing = true;
    this.#deps.platform.clock.after(UNREADABLE_PAUSE_MS, () => {
      fileState.isAnnouncing = false;
      this.announce(fileState.file);
    });
  }

  #onRequest(
    peer: Peer,
    { uploads }: PeerState,
    { transfer, root, block, any }: Extract<ChannelFrame, { type: 'request' }>,
    via: FileConnection,
  ): void {
    const fileState = this.#registry.toServe(peer, { root, block });
    if (this.#paused.denies(peer, root, fileState)) return;
    const instead = fileState && this.#handedOut.take(fileState.file, block, any === 1);
    if (instead !== undefined) {
      via.send({ type: 'proof', transfer, instead });
      return;
    }
    const upload = uploads.get(via) ?? new Upload(via, this.#deps.platform.transferLimits);
    uploads.set(via, upload);
    upload.request(
      transfer,
      fileState
        ? servedBlock(this.#serving, peer, fileState, block)
        : this.sentPrefetches.toServe(peer, root, block),
    );
  }

  #onHave(peer: Peer, fileState: FileState, frame: Have): void {
    const { file, completeOn, connectedHolders, reads } = fileState;
    const audiences = audiencesOfHaveFrame(peer, frame, fileState.pools);
    if (audiences.length === 0) return;
    const all = frame.blocks >= file.blocks;
    const shown = () =>
      [completeOn.size, connectedHolders.size, fileState.download?.isQueued].join();
    const before = shown();
    const isNew = this.#deps.copies.track(file, peer.device, all);
    if (all) {
      completeOn.add(peer.device);
      fileState.partlyOn.delete(peer.device);
      if (!file.complete) connectedHolders.add(peer);
    } else {
      completeOn.delete(peer.device);
      connectedHolders.delete(peer);
      if (frame.blocks === 0) fileState.partlyOn.delete(peer.device);
      else partialBlocksOf(peer, fileState)?.merge(frame.from, frame.bits);
    }
    if (frame.blocks === 0) this.#removeSource(fileState, peer);
    else if (!file.complete && (file.wanted || !reads.isEmpty)) {
      fileState.audiencesOfSources.set(peer, audiences);
      this.#getOrStartDownload(fileState).addBlocksOf(peer, all, frame.from, frame.bits);
      // A reader, such as a media player, is waiting for blocks, so this download skips the queue.
      if (!reads.isEmpty) fileState.download?.pump();
    } else if (file.complete && all && audiences.some((it) => !file.servedPools.has(it))) {
      if (this.#isServedElsewhere(file, peer.device)) this.serveProven(file.id, audiences);
      else this.#fetchSample(fileState, peer, audiences);
    }
    tellIfNoSpace(fileState, [peer]);
    if (isNew || before !== shown()) this.#deps.onChanged(file.id);
  }

  /**
   * [FILE-5] Returns whether the device may already download the file from this device in another pool. If so, the
   * device need not prove that it has the file.
   */
  #isServedElsewhere(file: SharedFile, device: string): boolean {
    const peers = [...this.#peers.keys()];
    return peers.some((peer) => peer.device === device && isServedTo(peer, file));
  }

  #fetchSample(fileState: FileState, peer: Peer, audiences: readonly string[]): void {
    this.endDownload(fileState);
    const download = this.#startDownload(fileState, sampleOf(fileState.file), 0, {
      onComplete: () => this.serveProven(fileState.file.id, audiences),
    });
    download.addBlocksOf(peer, true, 0, new Uint8Array(0));
  }

  #getOrStartDownload(fileState: FileState): Download {
    if (fileState.download !== undefined) return fileState.download;
    const { file, reads } = fileState;
    // With one source, the order does not matter. With several, a random start lets devices exchange blocks.
    const [a = 0, b = 0, c = 0] = this.#deps.platform.random.bytes(3);
    const start = this.#peers.size > 1 ? a * 65_536 + b * 256 + c : 0;
    const moved = { sinceMs: this.#now(), bytes: 0 };
    fileState.moved = moved;
    /** The blocks announced so far. If the number of served pools changes, all blocks are announced again. */
    let told = { bits: new Uint8Array(0), pools: -1 };
    const announce = () => {
      const pools = file.servedPools.size;
      if (told.pools !== pools) told = { bits: new Uint8Array(file.stored.bits.length), pools };
      if (fileState.file === file) this.#broadcastHave(file, newHaveFrames(file, told.bits));
    };
    return this.#startDownload(fileState, file, start, {
      // No other block is written before the prefetched blocks are proven.
      urgentBlocks: () =>
        file.prefetch === undefined ? reads.blocks() : [file.prefetch.leaves.length],
      wantsAll: () => file.wanted && file.prefetch === undefined,
      hasOthers: () => this.#peers.size > 1,
      onBlock: (from, bytes) => {
        serveIfOffered(fileState, fileState.audiencesOfSources.get(from) ?? []);
        file.users.add(from.user);
        file.countPath(from, bytes);
        moved.bytes += bytes;
        this.#onProgress(fileState, announce);
      },
      onComplete: () => {
        if (this.#registry.get(file.id)?.file === file) this.#onComplete(fileState);
      },
      onFailed: (download, cause) => {
        logOf(this.#deps.platform, 'files').error('A block could not be stored.', cause);
        this.#downloads.remove(download);
        reads.cancel();
        tellIfNoSpace(fileState, this.#peers.keys());
        this.#deps.onChanged(file.id);
      },
    });
  }

  #startDownload(
    fileState: FileState,
    target: Download['file'],
    start: number,
    deps: Partial<DownloadDeps>,
  ): Download {
    fileState.download = new Download(target, start, {
      ...deps,
      ...this.#sharedDownloadDeps,
      request: (peer, block) => {
        this.#activity.markActive(fileState);
        this.#reuse.onRequest(fileState, block);
        block.download.lastRequest = ++this.#requestCount;
        return this.#sharedDownloadDeps.request(peer, block);
      },
    });
    this.#downloads.add(fileState.download);
    return fileState.download;
  }

  #onProgress(fileState: FileState, announce: () => void): void {
    this.#downloads.pumpSoon();
    this.#registry.awaited.update(fileState);
    fileState.reads.update(fileState.file.stored);
    reportProgress(this.#deps.platform.clock, fileState, {
      save: () => this.#deps.save(fileState.file),
      announce: this.#peers.size > 1 ? announce : undefined,
    });
  }

  #onComplete(fileState: FileState): void {
    const { file } = fileState;
    this.endDownload(fileState);
    fileState.connectedHolders.clear();
    // A reader such as a media player can fetch every block without `wanted` being set. It is set here, because
    // "complete but not wanted" identifies the files that this device itself offered.
    file.wanted = true;
    this.#deps.copies.save(file.id);
    if (file.use.usedMs > 0) file.use.usedMs = this.#now();
    this.#deps.onChanged(file.id);
    this.#deps.onDownloaded(file.id);
    fileState.moved = undefined;
    this.announce(file);
    this.#deps.save(file);
  }

  #now(): number {
    return this.#deps.platform.clock.nowMs();
  }
}
