// Exchanges batches, file content and progress with one connected device, for all shared folders of a pool.

import type { LivePeer, ProgramTopicDeps, TransferLimitPort } from '@rockpool/client-core';
import { ChunkRequests, type ComputerConnection } from '@rockpool/client-core/folders';
import { type Bytes, toHex } from '@rockpool/protocol';
import {
  FOLDER_CHUNK,
  FOLDER_IDS_PER_FRAME_MAX,
  FOLDERS_PER_POOL_MAX,
  type FolderFrame,
} from '@rockpool/protocol/live';
import type { ReplacedBatch } from './batches.ts';
import { ChunkAnswers } from './chunk-answers.ts';
import type { Folder } from './folder.ts';
import { Following, type Frame } from './following.ts';
import { HISTORY_BATCHES_MAX, RECALLED_KEPT_MS } from './limits.ts';
import { readChunk } from './read-chunk.ts';

interface Recalled {
  readonly batches: ReadonlyMap<string, ReplacedBatch>;
  readonly timer: NodeJS.Timeout;
}

const bytesOf = (hex: string) => Buffer.from(hex, 'hex');

/** A delay of 0 uses setImmediate, because a timer takes at least a millisecond, during which a fast connection would be idle. */
export function after(delayMs: number, run: () => void): () => void {
  if (delayMs === 0) return clearImmediate.bind(undefined, setImmediate(run));
  return clearTimeout.bind(undefined, setTimeout(run, delayMs));
}

export class FolderExchange implements ComputerConnection {
  readonly requests: ChunkRequests;
  readonly answers: ChunkAnswers;
  /** The map has the folders that both devices have joined. All maps of this class are keyed by folder id. */
  readonly following = new Map<string, Following>();
  readonly #deps: ProgramTopicDeps;
  readonly #peer: LivePeer;
  readonly #folders: ReadonlyMap<string, Folder>;
  /** Buffers the other device's `list` requests that have not been answered yet. */
  readonly #lists = new Map<string, Frame<'list'>>();
  readonly #progress = new Map<string, Frame<'progress'>>();
  /** Caches the history that the other device has asked for. A value is undefined while the history is being read. */
  readonly #recalled = new Map<string, Recalled | undefined>();
  readonly #limits: TransferLimitPort | undefined;
  readonly #onNewer: (folder: Folder) => void;
  readonly #wasPausedFor = new Set<string>();
  readonly #lackedContent = new Set<string>();
  #hasAsked = false;

  constructor(
    deps: ProgramTopicDeps,
    peer: LivePeer,
    folders: ReadonlyMap<string, Folder>,
    { limits, onNewer }: { limits: TransferLimitPort | undefined; onNewer(folder: Folder): void },
  ) {
    this.#onNewer = onNewer;
    this.#deps = deps;
    this.#peer = peer;
    this.#limits = limits;
    this.#folders = folders;
    const files = deps.files(peer);
    this.requests = new ChunkRequests({
      limits,
      after,
      send: (frame) => this.send(frame),
      openDirect: () => files.extra?.open(),
    });
    this.answers = new ChunkAnswers({ files, limits, read: (...names) => this.#read(...names) });
  }

  get device(): string {
    return this.#peer.device;
  }

  /** Follows the folders that both devices have joined, and stops following all other folders. */
  update(announced: ReadonlySet<string>): void {
    for (const [id, following] of this.following) {
      if (announced.has(id) && this.#folders.get(id) === following.folder) continue;
      this.following.delete(id);
      following.close();
      this.#progress.delete(id);
      this.requests.failAll(following.id);
    }
    for (const [id, folder] of this.#folders) {
      if (announced.has(id) && !this.following.has(id)) this.#follow(id, folder);
      this.#answerList(id);
    }
  }

  onFrame(frame: FolderFrame): void {
    if (frame.type === 'get') {
      this.answers.add(frame.parts);
      return;
    }
    const id = toHex(frame.folder);
    const [following, folder] = [this.following.get(id), this.#folders.get(id)];
    if (frame.type === 'more') following?.folder.puller.retry('unavailable');
    else if (frame.type === 'ids') following?.onIds(frame).catch(following.folder.context.fail);
    else if (frame.type === 'recalled')
      following?.onRecalled(frame).catch(following.folder.context.fail);
    else if (frame.type === 'list') this.#onList(id, frame);
    else if (folder === undefined) return;
    else if (frame.type === 'recall') this.#answerRecall(id, folder).catch(folder.context.fail);
    else this.#onProgress(id, frame);
  }

  onStored(id: string): void {
    this.#answerList(id);
    if (this.#lackedContent.delete(id)) this.send({ type: 'more', folder: bytesOf(id) });
  }

  onTurnEnded(id: string): void {
    const following = this.following.get(id);
    following?.report();
    following?.trackProgress();
    if (this.#wasPausedFor.has(id) && !this.#isPaused(id)) this.#announcePauseEnd(id);
  }

  /** Called when the person's transfer limits may allow more data. */
  onLimitsReady(): void {
    this.requests.sendSoon();
    this.answers.send();
    for (const id of this.#wasPausedFor) if (!this.#isPaused(id)) this.#announcePauseEnd(id);
  }

  close(): void {
    this.update(new Set());
    this.requests.close();
    this.answers.close();
    for (const recalled of this.#recalled.values()) clearTimeout(recalled?.timer);
  }

  #follow(id: string, folder: Folder): void {
    const following = new Following(folder, {
      topic: this.#deps,
      device: this.#peer.device,
      send: (frame) => this.send(frame),
      get: (...names) => this.requests.get(...names),
      hasAsked: () => this.#hasAsked,
      progress: () => this.#progress.get(id),
      onNewer: () => this.#onNewer(folder),
    });
    this.following.set(id, following);
  }

  #onList(id: string, list: Frame<'list'>): void {
    this.#hasAsked = true;
    if (list.after === 0) {
      this.#progress.delete(id);
      this.following.get(id)?.reportAgain();
    }
    if (!this.#folders.has(id) && this.#lists.size >= FOLDERS_PER_POOL_MAX) return;
    this.#lists.set(id, list);
    this.#answerList(id);
  }

  #onProgress(id: string, progress: Frame<'progress'>): void {
    const following = this.following.get(id);
    this.#progress.set(id, progress);
    following?.trackProgress();
    following?.answer().catch(following.folder.context.fail);
  }

  /** [FOLD-11] Answers the other device's `list`, but only once there is something new to report. */
  #answerList(id: string): void {
    const [list, folder] = [this.#lists.get(id), this.#folders.get(id)];
    if (list === undefined || folder === undefined) return;
    const { after } = list;
    const { batches } = folder.context.ledger;
    const { ids, times, upTo, isCut } = batches.list(after, FOLDER_IDS_PER_FRAME_MAX);
    const hasMore = isCut || folder.isStarting ? 1 : 0;
    if (ids.length === 0 && hasMore === list.hasMore) return;
    this.#lists.delete(id);
    const listed = { ids: ids.map(bytesOf), times };
    this.send({ type: 'ids', folder: bytesOf(id), after, upTo, hasMore, ...listed });
  }

  /**
   * [FOLD-14] Lists the replaced batches for the other device. The batches stay in memory for a while, because chunk
   * requests are answered without waiting for the store.
   */
  async #answerRecall(id: string, folder: Folder): Promise<void> {
    if (this.#recalled.has(id) && this.#recalled.get(id) === undefined) return;
    clearTimeout(this.#recalled.get(id)?.timer);
    this.#recalled.set(id, undefined);
    const batches = await folder.context.ledger.batches.replaced();
    const timer = setTimeout(() => this.#recalled.delete(id), RECALLED_KEPT_MS).unref();
    this.#recalled.set(id, { batches, timer });
    const all = [...batches]
      .slice(0, HISTORY_BATCHES_MAX)
      .map(([batch, it]) => [bytesOf(batch), it.madeMs, it.replacedMs] as const);
    const sinceMs = folder.settings.historySinceMs ?? Number.MAX_SAFE_INTEGER;
    do {
      const some = all.splice(0, FOLDER_IDS_PER_FRAME_MAX);
      const hasMore = all.length > 0 ? 1 : 0;
      this.send({ type: 'recalled', folder: bytesOf(id), sinceMs, batches: some, hasMore });
    } while (all.length > 0);
  }

  #isPaused(id: string): boolean {
    return this.#limits?.isPaused === true || this.#folders.get(id)?.settings.isPaused === true;
  }

  #announcePauseEnd(id: string): void {
    this.#wasPausedFor.delete(id);
    this.send({ type: 'more', folder: bytesOf(id) });
  }

  #read(folderId: Bytes, hash: Bytes, part: number): Bytes | undefined {
    const [id, name] = [toHex(folderId), toHex(hash)];
    const folder = this.#folders.get(id);
    if (folder === undefined) return undefined;
    if (part === FOLDER_CHUNK.batch) {
      return (
        readChunk(folder.context, name, part) ?? this.#recalled.get(id)?.batches.get(name)?.bytes
      );
    }
    // While paused, this device answers that it lacks the content, so that the other device asks a third device.
    const isPaused = this.#isPaused(id);
    const content = isPaused ? undefined : readChunk(folder.context, name, part);
    if (content === undefined) (isPaused ? this.#wasPausedFor : this.#lackedContent).add(id);
    return content;
  }

  send(frame: FolderFrame): void {
    this.#deps.send(this.#peer, frame);
  }
}
