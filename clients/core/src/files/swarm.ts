// Manages the files of all pools: which device has which blocks, downloads, and uploads. A device can
// download only files offered in the pool of its connection. A pool may also be a smaller audience (audience.ts).

import { type Bytes, blockLength, type ChannelFrame } from '@rockpool/protocol';
import { FILES_SOUGHT_MAX } from '../limits.ts';
import type { Peer } from '../mesh/peer.ts';
import type { Platform } from '../ports.ts';
import type { RowWriter } from '../store/row-writer.ts';
import type { FileSource } from '../view.ts';
import { TransferActivity } from './activity.ts';
import { audienceAmong, audiencesOf } from './audience.ts';
import { Download } from './download.ts';
import { DownloadQueue } from './download-queue.ts';
import { FileRegistry } from './file-registry.ts';
import {
  type FileState,
  partialBlocksOf,
  type TransferFacts,
  transferFacts,
} from './file-state.ts';
import { HashPages } from './hash-pages.ts';
import { haveFrames } from './have-frames.ts';
import { importFile } from './import-file.ts';
import { Offers, type OffersHost } from './offers.ts';
import { reportProgress } from './report-progress.ts';
import { BlockRequests } from './requests.ts';
import { FileSeeker } from './seeker.ts';
import type { FileStores, SharedFile } from './shared-file.ts';
import { loadStoredFiles } from './stored-files.ts';
import { Upload } from './upload.ts';

export interface SwarmHost extends Pick<OffersHost, 'isOwnPool'> {
  readonly platform: Platform;
  readonly writer: RowWriter;
  /** The state of the file with this id has changed. */
  onChanged(id: string): void;
  onDownloaded(id: string): void;
}

interface PeerState {
  readonly upload: Upload;
  readonly seeker: FileSeeker;
  readonly requests: BlockRequests;
}

export class Swarm {
  readonly #host: SwarmHost;
  readonly #stores: FileStores;
  readonly #registry: FileRegistry;
  readonly #offers: Offers;
  readonly #downloads = new DownloadQueue();
  readonly #peers = new Map<Peer, PeerState>();
  readonly #activity: TransferActivity;
  /** Pending writes. `stop` waits for them before the store is closed. */
  readonly #writes = new Set<Promise<unknown>>();
  #loading: Promise<void> | undefined;
  #stopped = false;

  constructor(host: SwarmHost) {
    const { platform, writer } = host;
    const { store, blobs } = platform;
    this.#host = host;
    this.#stores = { store, writer, blobs, pages: new HashPages(store) };
    this.#registry = new FileRegistry(platform.clock);
    this.#activity = new TransferActivity(platform.clock, (id) => host.onChanged(id));
    this.#offers = new Offers({
      platform,
      stores: this.#stores,
      registry: this.#registry,
      load: () => this.load(),
      onOffered: (pool, files) => this.#seek(pool, files),
      isOwnPool: host.isOwnPool,
      onServed: (fileState) => {
        this.#announce(fileState);
        host.onChanged(fileState.file.id);
      },
    });
  }

  /** Loads the files that this device stores, which all other methods need. */
  load(): Promise<void> {
    this.#loading ??= loadStoredFiles(this.#stores).then((files) => {
      for (const file of files) this.#registry.add(file);
    });
    return this.#loading;
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#activity.stop();
    for (const download of this.#downloads.all()) download.stop();
    for (const { file } of this.#registry.awaited.all()) if (file.held.count > 0) this.#save(file);
    await Promise.allSettled(this.#writes);
  }

  /** Copies a file into this device's store. */
  async importFile(source: FileSource): Promise<SharedFile> {
    await this.load();
    const read: FileSource['read'] = async (offset, length) => {
      if (this.#stopped) throw new Error('the engine was stopped');
      return source.read(offset, length);
    };
    return this.#trackWrite(importFile(this.#host.platform, this.#stores, { ...source, read }));
  }

  #trackWrite<T>(work: Promise<T>): Promise<T> {
    const done = () => this.#writes.delete(work);
    this.#writes.add(work);
    work.then(done, done);
    return work;
  }

  /** A failed save is repeated with the next change. */
  #save(file: SharedFile): void {
    this.#trackWrite(file.save()).catch(() => {});
  }

  /** Serves an imported file in these pools from now on. Resolves with true if the file was new here. */
  async shareFile(pools: readonly string[], file: SharedFile): Promise<boolean> {
    const known = this.#registry.get(file.id);
    if (known?.file.complete === true) {
      for (const pool of pools) known.file.servedPools.add(pool);
      await known.file.save().finally(() => file.removeContent());
      this.#announce(known);
      return false;
    }
    if (known !== undefined) this.#endDownload(known);
    for (const pool of [...(known?.file.servedPools ?? []), ...pools]) file.servedPools.add(pool);
    try {
      await this.#trackWrite(file.save());
    } catch (cause) {
      await file.removeContent().catch(() => {});
      throw cause;
    }
    const fileState = this.#registry.get(file.id) ?? this.#registry.add(file);
    if (fileState === undefined) return false;
    const before = fileState.file;
    fileState.file = file;
    this.#endDownload(fileState);
    this.#registry.awaited.update(fileState);
    this.#host.onChanged(file.id);
    this.#announce(fileState);
    if (before !== file) await before.removeContent().catch(() => {});
    return known === undefined;
  }

  /** Serves what this device has of a file, now and later, in a further pool. */
  serve(id: string, pool: string): void {
    const fileState = this.#registry.get(id);
    if (fileState === undefined || fileState.file.servedPools.has(pool)) return;
    fileState.file.servedPools.add(pool);
    this.#announce(fileState);
  }

  /** These pools offer the file no more. Deletes it unless another one does. */
  async withdraw(id: string, pools: readonly string[]): Promise<void> {
    await this.#offers.settled();
    const fileState = this.#registry.get(id);
    if (fileState === undefined || this.#stopped) return;
    if (!this.#registry.withdraw(fileState, pools)) return this.#save(fileState.file);
    this.#endDownload(fileState);
    await this.#trackWrite(fileState.file.remove());
  }

  /** Adds an offer that was read in a pool. Small files are downloaded at once. */
  addOffer(pool: string, root: Bytes, size: number, isAutomatic = true): Promise<void> {
    return this.#offers.add({ pool, root, size, isAutomatic });
  }

  /** Ends a download until it is requested. */
  cancel(id: string): void {
    const fileState = this.#registry.get(id);
    if (fileState === undefined || fileState.file.complete) return;
    this.#endDownload(fileState);
    fileState.file.wanted = false;
    this.#registry.awaited.update(fileState);
    this.#save(fileState.file);
  }

  /** Deletes a file's content. Its row stays, and says that it is not wanted. */
  async dropContent(id: string): Promise<void> {
    const fileState = this.#registry.get(id);
    if (fileState === undefined) return;
    const { file } = fileState;
    this.#endDownload(fileState);
    fileState.file = file.withoutContent(this.#offers.newBlobName());
    this.#registry.awaited.update(fileState);
    this.#host.onChanged(id);
    await this.#trackWrite(file.removeContent().then(() => fileState.file.save()));
  }

  /** Downloads a file on request, even if it is large or failed before. */
  async fetch(pool: string, root: Bytes, size: number): Promise<void> {
    await this.load();
    const fileState = this.#offers.register({ pool, root, size });
    if (fileState === undefined || fileState.file.complete) return;
    const { file, download } = fileState;
    file.wanted = true;
    this.#registry.awaited.update(fileState);
    if (download?.failure !== undefined) this.#endDownload(fileState);
    this.#seek(pool, [fileState]);
    this.#host.onChanged(file.id);
    // Remember the request across restarts, unless the disk is full.
    await this.#trackWrite(file.save()).catch(() => {});
  }

  file(id: string): SharedFile | undefined {
    return this.#registry.get(id)?.file;
  }

  files(): readonly SharedFile[] {
    return Array.from(this.#registry.all(), ({ file }) => file);
  }

  transferFacts(id: string): TransferFacts | undefined {
    const fileState = this.#registry.get(id);
    return fileState && transferFacts(fileState);
  }

  addPeer(peer: Peer): void {
    const { platform } = this.#host;
    const upload = new Upload(platform, peer, (file, block) => {
      const fileState = this.#registry.get(file.id);
      if (fileState === undefined) return;
      const bytes = blockLength(file.size, block);
      if (this.#peers.has(peer)) partialBlocksOf(peer, fileState)?.set(block);
      fileState.bytesSent += bytes;
      fileState.sentSpeed.add(bytes);
      // For a downloaded file, `users` contains only the people who sent it, not later recipients.
      if (!file.wanted) file.users.add(peer.user);
      if (peer.relayed) file.bytesThroughServer += bytes;
      this.#activity.markActive(fileState);
    });
    const hasEnoughDownloads = () => this.#downloads.countFrom(peer) >= FILES_SOUGHT_MAX;
    const seeker = new FileSeeker(platform.clock, peer, hasEnoughDownloads);
    const requests = new BlockRequests(peer, () => this.#downloads.pumpSoon());
    this.#peers.set(peer, { upload, seeker, requests });
    seeker.add(this.#registry.sharedWith(peer));
  }

  removePeer(peer: Peer): void {
    this.#peers.delete(peer);
    for (const { partlyOn } of this.#registry.sharedWith(peer)) partlyOn.delete(peer.device);
    for (const download of this.#downloads.all()) {
      if (!download.removePeer(peer)) continue;
      const fileState = this.#registry.get(download.file.id);
      if (!download.hasSources && fileState !== undefined) this.#endDownload(fileState);
      this.#host.onChanged(download.file.id);
    }
    this.#downloads.pumpSoon();
  }

  onBulkReady(peer: Peer): void {
    this.#peers.get(peer)?.upload.pump();
    this.#downloads.pumpSoon();
  }

  onDrained(peer: Peer): void {
    this.#peers.get(peer)?.upload.pump();
  }

  onFrame(peer: Peer, frame: ChannelFrame): void {
    const state = this.#peers.get(peer);
    if (state === undefined) return;
    switch (frame.type) {
      case 'seek':
        for (const root of frame.roots) this.#answerSeek(peer, root);
        break;
      case 'have':
        this.#onHave(peer, frame);
        break;
      case 'request':
        state.upload.request(frame.transfer, this.#registry.toServe(peer, frame), frame.block);
        break;
      case 'cancel':
        state.upload.cancel(frame.transfer);
        break;
      case 'proof':
        state.requests.onProof(frame.transfer, frame.hashes);
        break;
      default:
    }
  }

  onBulk(peer: Peer, bytes: Bytes): void {
    this.#peers.get(peer)?.requests.onBulk(bytes);
  }

  #download(fileState: FileState): Download {
    if (fileState.download !== undefined) return fileState.download;
    const { file } = fileState;
    const { platform } = this.#host;
    // With one source, the order does not matter. With several, a random start lets devices exchange blocks.
    const [a = 0, b = 0, c = 0] = platform.random.bytes(3);
    const start = this.#peers.size > 1 ? a * 65_536 + b * 256 + c : 0;
    const download = new Download(file, start, {
      platform,
      request: (peer, block) => {
        this.#activity.markActive(fileState);
        return this.#peers.get(peer)?.requests.send(block);
      },
      cancel: (peer, transfer) => this.#peers.get(peer)?.requests.cancel(transfer),
      onBlock: (from) => {
        const pool = audienceAmong(fileState.pools, from);
        if (pool !== undefined) file.servedPools.add(pool);
        this.#onProgress(fileState);
      },
      onComplete: () => this.#onComplete(fileState),
      onFailed: () => {
        this.#downloads.remove(download);
        this.#host.onChanged(file.id);
      },
    });
    fileState.download = download;
    this.#downloads.add(download);
    return download;
  }

  #endDownload(fileState: FileState): void {
    if (fileState.download === undefined) return;
    fileState.download.stop();
    this.#downloads.remove(fileState.download);
    fileState.download = undefined;
  }

  #onHave(peer: Peer, frame: Extract<ChannelFrame, { type: 'have' }>): void {
    for (const fileState of this.#registry.ofRoot(frame.root)) {
      const { file, completeOn } = fileState;
      if (!audienceAmong(fileState.pools, peer)) continue;
      const all = frame.blocks >= file.blocks;
      const wasComplete = completeOn.has(peer.device);
      const wasQueued = fileState.download?.isQueued;
      if (all) completeOn.add(peer.device);
      else completeOn.delete(peer.device);
      if (all) fileState.partlyOn.delete(peer.device);
      else partialBlocksOf(peer, fileState)?.merge(frame.from, frame.bits);
      if (file.wanted && !file.complete) {
        this.#download(fileState).addBlocksOf(peer, all, frame.from, frame.bits);
      }
      if (wasComplete !== all || wasQueued !== fileState.download?.isQueued) {
        this.#host.onChanged(file.id);
      }
    }
    this.#downloads.pumpSoon();
  }

  #seek(pool: string, files: readonly FileState[]): void {
    for (const [peer, { seeker }] of this.#peers)
      if (audiencesOf(peer).includes(pool)) seeker.add(files);
  }

  #answerSeek(peer: Peer, root: Bytes): void {
    for (const { file } of this.#registry.ofRoot(root)) {
      if (audienceAmong(file.servedPools, peer))
        for (const have of haveFrames(file)) peer.send(have);
    }
  }

  #announce(fileState: FileState): void {
    const frames = haveFrames(fileState.file);
    for (const peer of this.#peers.keys()) {
      if (audienceAmong(fileState.file.servedPools, peer))
        for (const have of frames) peer.send(have);
    }
  }

  #onProgress(fileState: FileState): void {
    this.#downloads.pumpSoon();
    this.#registry.awaited.update(fileState);
    reportProgress(this.#host.platform.clock, fileState, {
      save: () => {
        if (!this.#stopped) this.#save(fileState.file);
      },
      announce: this.#peers.size > 1 ? () => this.#announce(fileState) : undefined,
    });
  }

  #onComplete(fileState: FileState): void {
    this.#endDownload(fileState);
    this.#host.onChanged(fileState.file.id);
    this.#host.onDownloaded(fileState.file.id);
    this.#announce(fileState);
    this.#save(fileState.file);
  }
}
