// The exchange with one connected device about all shared folders of a pool.

import type { LivePeer, ProgramTopicHost, TransferLimitPort } from '@rockpool/client-core';
import { type Bytes, toHex } from '@rockpool/protocol';
import {
  FOLDER_BATCH_BYTES_MAX,
  FOLDER_IDS_PER_FRAME_MAX,
  FOLDER_PART,
  FOLDERS_PER_POOL_MAX,
  type FolderFrame,
} from '@rockpool/protocol/live';
import { acceptedChanges } from './batch-rules.ts';
import { sha256 } from './blocks.ts';
import type { Folder } from './folder.ts';
import type { Source } from './folder-parts.ts';
import { BATCHES_AT_ONCE_MAX, MISSED_BATCHES_MAX, RESCAN_MS, VERSIONS_MAX } from './limits.ts';
import { PartAnswers } from './part-answers.ts';
import { PartRequests } from './part-requests.ts';
import { readPart } from './read-part.ts';

/** This device follows the batches that the other one has of a folder. */
interface Following extends Source {
  readonly folder: Folder;
  readonly id: Bytes;
  /** The `after` of the `list` that has no answer yet. */
  awaited: number | undefined;
  hasCaughtUp: boolean;
  /** Batches that did not come or were refused. Their author may be known later. */
  readonly missed: Set<string>;
  /** Those that did not come. Until they have, this device cannot say that it is up to date. */
  readonly lost: Set<string>;
  retry?: NodeJS.Timeout | undefined;
  retryMs: number;
}

export class FolderLink {
  readonly requests: PartRequests;
  readonly answers: PartAnswers;
  readonly #host: ProgramTopicHost;
  readonly #peer: LivePeer;
  readonly #folders: ReadonlyMap<string, Folder>;
  /** All by folder. */
  readonly #following = new Map<string, Following>();
  /** The other device's `list` that has no answer yet. */
  readonly #lists = new Map<string, Extract<FolderFrame, { type: 'list' }>>();
  readonly #limits: TransferLimitPort | undefined;
  readonly #onNewer: (folder: Folder) => void;
  readonly #wasPausedFor = new Set<string>();
  readonly #lackedContent = new Set<string>();

  constructor(
    host: ProgramTopicHost,
    peer: LivePeer,
    folders: ReadonlyMap<string, Folder>,
    { limits, onNewer }: { limits: TransferLimitPort | undefined; onNewer(folder: Folder): void },
  ) {
    this.#onNewer = onNewer;
    this.#host = host;
    this.#peer = peer;
    this.#limits = limits;
    this.#folders = folders;
    const files = host.files(peer);
    this.requests = new PartRequests({
      limits,
      send: (frame) => this.#send(frame),
      openDirect: () => files.extra?.open(),
    });
    this.answers = new PartAnswers({ files, limits, read: (...names) => this.#read(...names) });
  }

  /** Undefined if the other device has not joined the folder. */
  hasCaughtUp(id: string): boolean | undefined {
    const following = this.#following.get(id);
    return following?.hasCaughtUp && following.lost.size === 0;
  }

  /** Follows the folders that both devices have joined, and no others. */
  update(announced: ReadonlySet<string>): void {
    for (const [id, following] of this.#following) {
      if (announced.has(id) && this.#folders.get(id) === following.folder) continue;
      this.#following.delete(id);
      clearTimeout(following.retry);
      following.folder.parts.sources.delete(following);
      this.requests.failAll(following.id);
    }
    for (const [id, folder] of this.#folders) {
      if (announced.has(id) && !this.#following.has(id)) this.#follow(folder);
      this.#answerList(id);
    }
  }

  onFrame(frame: FolderFrame): void {
    if (frame.type === 'get') {
      this.answers.add(frame.parts);
      return;
    }
    const id = toHex(frame.folder);
    const following = this.#following.get(id);
    if (frame.type === 'more') following?.folder.puller.retry('unavailable');
    else if (frame.type === 'ids') {
      // Another answer is for a time before this device left the folder and joined it again.
      if (following?.awaited === frame.after)
        this.#onIds(following, frame).catch(following.folder.parts.fail);
    } else if (this.#folders.has(id) || this.#lists.size < FOLDERS_PER_POOL_MAX) {
      this.#lists.set(id, frame);
      this.#answerList(id);
    }
  }

  onStored(id: string): void {
    this.#answerList(id);
    if (this.#lackedContent.delete(id))
      this.#send({ type: 'more', folder: Buffer.from(id, 'hex') });
  }

  /** The person's limits may let more through. */
  onLimitsReady(): void {
    this.requests.sendSoon();
    this.answers.send();
    for (const id of this.#wasPausedFor) this.onStored(id);
    this.#wasPausedFor.clear();
  }

  close(): void {
    this.update(new Set());
    this.requests.close();
    this.answers.close();
  }

  #follow(folder: Folder): void {
    const id = Buffer.from(folder.settings.id, 'hex');
    const following: Following = {
      ...{ folder, id, awaited: 0, hasCaughtUp: false, missed: new Set(), lost: new Set() },
      retryMs: folder.parts.timing.markerMs,
      get: async (...names) =>
        this.#isCurrent(following) ? this.requests.get(id, ...names) : undefined,
    };
    this.#following.set(folder.settings.id, following);
    folder.parts.sources.add(following);
    folder.puller.retry('unavailable');
    this.#send({ type: 'list', folder: id, after: 0, hasMore: 1 });
  }

  #isCurrent(following: Following): boolean {
    return this.#following.get(following.folder.settings.id) === following;
  }

  /** [FOLD-11] The answer waits until there is news. */
  #answerList(id: string): void {
    const [list, folder] = [this.#lists.get(id), this.#folders.get(id)];
    if (list === undefined || folder === undefined) return;
    const { after } = list;
    const { ids, upTo, isCut } = folder.parts.ledger.list(after, FOLDER_IDS_PER_FRAME_MAX);
    const hasMore = isCut || folder.isStarting ? 1 : 0;
    if (ids.length === 0 && hasMore === list.hasMore) return;
    this.#lists.delete(id);
    const bytesOf = (hex: string) => Buffer.from(hex, 'hex');
    this.#send({
      type: 'ids',
      folder: bytesOf(id),
      after,
      upTo,
      ids: ids.map(bytesOf),
      hasMore,
    });
  }

  async #onIds(
    following: Following,
    { ids, upTo, hasMore }: Extract<FolderFrame, { type: 'ids' }>,
  ) {
    Object.assign(following, { awaited: undefined, hasCaughtUp: false });
    await this.#fetchAll(following, ids.map(toHex));
    Object.assign(following, { awaited: upTo, hasCaughtUp: hasMore === 0 });
    if (this.#isCurrent(following))
      this.#send({ type: 'list', folder: following.id, after: upTo, hasMore });
  }

  async #fetchAll(following: Following, ids: readonly string[]): Promise<void> {
    const { folder, missed, lost } = following;
    const { ledger, wake } = folder.parts;
    const fetchOne = async (id: string) => {
      const bytes = await following.get(id, FOLDER_PART.batch, FOLDER_BATCH_BYTES_MAX);
      // The other device has dropped it for newer ones, which it lists next.
      if (bytes?.length === 0) return { id, isDropped: true };
      if (bytes === undefined || sha256(bytes) !== id) return { id, isLost: true };
      const changes = await acceptedChanges(this.#host, folder.settings, this.#peer.device, bytes);
      if (changes === 'newer') return { id, isNewer: true };
      return { id, accepted: changes && { bytes, changes } };
    };
    for (let at = 0; at < ids.length; at += BATCHES_AT_ONCE_MAX) {
      const some = ids.slice(at, at + BATCHES_AT_ONCE_MAX);
      const lacking = some.filter((id) => !ledger.batch(id));
      const fetched = await Promise.all(lacking.map(fetchOne));
      for (const id of some) lost.delete(id);
      // They enter the index in their order.
      for (const { id, accepted, isDropped, isLost, isNewer } of fetched) {
        if (isNewer) this.#onNewer(folder);
        else if (accepted && ledger.index.size < VERSIONS_MAX)
          ledger.addBatch(accepted.bytes, accepted.changes);
        else if (!isDropped && missed.size < MISSED_BATCHES_MAX) missed.add(id);
        if (isLost && missed.has(id)) lost.add(id);
      }
      if (lacking.length > 0) wake();
    }
    if (missed.size === 0 || !this.#isCurrent(following) || following.retry !== undefined) return;
    following.retry = setTimeout(() => this.#fetchMissed(following), following.retryMs);
  }

  /** The pauses grow, because a batch that is refused may never be accepted. */
  #fetchMissed(following: Following): void {
    const ids = [...following.missed];
    following.missed.clear();
    following.retry = undefined;
    following.retryMs = Math.min(2 * following.retryMs, RESCAN_MS);
    this.#fetchAll(following, ids).catch(following.folder.parts.fail);
  }

  #read(folderId: Bytes, hash: Bytes, part: number): Bytes | undefined {
    const id = toHex(folderId);
    const folder = this.#folders.get(id);
    if (folder === undefined) return undefined;
    // So that the other device asks a third one.
    const isPaused = part !== FOLDER_PART.batch && this.#limits?.isPaused === true;
    if (isPaused) this.#wasPausedFor.add(id);
    const content = isPaused ? undefined : readPart(folder.parts, toHex(hash), part);
    if (content === undefined && part !== FOLDER_PART.batch) this.#lackedContent.add(id);
    return content;
  }

  #send(frame: FolderFrame): void {
    this.#host.send(this.#peer, frame);
  }
}
