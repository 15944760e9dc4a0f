// [FOLD-20] Keeps the index of a shared folder on a device that does not sync the folder to disk, such as a browser.
// The index follows one connected computer, from which it fetches the batches of changes.

import { exponentialMs } from '@rockpool/async/backoff';
import { type Bytes, sha256Bytes, toHex } from '@rockpool/protocol';
import {
  FOLDER_BATCH_BYTES_MAX,
  FOLDER_CHUNK,
  type FolderChange,
  type FolderDefinition,
  type FolderFrame,
} from '@rockpool/protocol/live';
import type { Clock } from '../../../base/ports.ts';
import { acceptedChanges } from '../batch-rules.ts';
import type { ChunkRequests } from '../chunk-requests.ts';
import { bytesOf } from '../file-chunks.ts';
import { DeletedFiles } from '../folder-index/deleted-files.ts';
import { FolderIndex } from '../folder-index/folder-index.ts';
import { LIST_AGAIN_PAUSES, ON_DEMAND_VERSIONS_MAX } from '../limits.ts';

export interface ComputerConnection {
  /** The device id is in hex. */
  readonly device: string;
  readonly requests: Pick<ChunkRequests, 'get'>;
  send(frame: FolderFrame): void;
}

export interface OnDemandIndexDeps {
  readonly topic: Parameters<typeof acceptedChanges>[0];
  readonly after: Clock['after'];
  /** This is called when a batch has arrived or, without `bytes`, when a batch is no longer needed. */
  onBatch?(id: string, bytes: Bytes | undefined): void;
  onChanged?(): void;
}

export class OnDemandIndex {
  readonly id: string;
  readonly definition: FolderDefinition;
  readonly index = new FolderIndex();
  readonly deleted = new DeletedFiles(this.index);
  /** The revision rises with each added batch. */
  revision = 0;
  /** This is true once the followed computer has listed all its batches. */
  isCurrent = false;
  /**
   * This is true if some batches are missing here, because the folder is too large or because they could not be fetched
   * or verified.
   */
  isPartial = false;
  connection: ComputerConnection | undefined;
  readonly #deps: OnDemandIndexDeps;
  readonly #batches = new Set<string>();
  /** These batches are superseded, and are stored only so that a deleted file's last version can be restored. */
  readonly #replaced = new Set<string>();
  /** The set has the batches from earlier sessions that no computer has listed since. */
  readonly #unlisted = new Set<string>();
  /** The `after` cursor of the pending `list` request. Responses with another cursor are ignored. */
  #pendingCursor: number | undefined;
  #hasMissed = false;
  #partialListings = 0;
  #cancelRetry: (() => void) | undefined;

  constructor(id: string, definition: FolderDefinition, deps: OnDemandIndexDeps) {
    this.id = id;
    this.definition = definition;
    this.#deps = deps;
  }

  get hasSpace(): boolean {
    return this.index.size < ON_DEMAND_VERSIONS_MAX;
  }

  /** Returns the batches from earlier sessions that are still in use but that no computer has listed since. */
  unlisted(): readonly string[] {
    return [...this.#unlisted].filter((id) => this.#batches.has(id) && !this.#replaced.has(id));
  }

  /** If `connection` is undefined, the index follows no computer. */
  follow(connection: ComputerConnection | undefined): void {
    if (connection === this.connection) return;
    this.connection = connection;
    this.isCurrent = false;
    this.#listAll();
    this.#deps.onChanged?.();
  }

  /** The batch's signature must already be verified. */
  add(bytes: Bytes, changes: readonly FolderChange[], storedId?: string): void {
    const id = storedId ?? toHex(sha256Bytes(bytes));
    if (this.#batches.has(id)) return;
    this.#batches.add(id);
    if (storedId === undefined) this.#deps.onBatch?.(id, bytes);
    else this.#unlisted.add(id);
    const { unused, released } = this.deleted.add(id, changes);
    for (const batch of unused) this.#replaced.add(batch);
    for (const batch of [...unused, ...released]) {
      if (this.deleted.needs(batch) || !this.#replaced.delete(batch)) continue;
      this.#batches.delete(batch);
      this.#deps.onBatch?.(batch, undefined);
    }
    this.revision++;
  }

  async onIds(
    connection: ComputerConnection,
    frame: Extract<FolderFrame, { type: 'ids' }>,
  ): Promise<void> {
    if (connection !== this.connection || frame.after !== this.#pendingCursor) return;
    this.#pendingCursor = undefined;
    for (const id of frame.ids) this.#unlisted.delete(toHex(id));
    const lacking = frame.ids.map(toHex).filter((id) => !this.#batches.has(id));
    await Promise.all(lacking.map((id) => this.#fetch(connection, id)));
    // The listing may have been restarted during the fetches.
    if (connection === this.connection && this.#pendingCursor === undefined) {
      this.#list(frame.upTo, frame.hasMore);
      if (frame.hasMore === 0) this.#onListed();
    }
    this.#deps.onChanged?.();
  }

  #onListed(): void {
    this.isCurrent = true;
    this.isPartial = this.#hasMissed;
    if (!this.#hasMissed || !this.hasSpace) return;
    const delayMs = exponentialMs(LIST_AGAIN_PAUSES, this.#partialListings++);
    this.#cancelRetry ??= this.#deps.after(delayMs, () => this.#listAll());
  }

  #listAll(): void {
    this.#cancelRetry?.();
    this.#cancelRetry = undefined;
    this.#hasMissed = false;
    this.#list(0, 1);
  }

  #list(after: number, hasMore: 0 | 1): void {
    this.#pendingCursor = after;
    this.connection?.send({ type: 'list', folder: bytesOf(this.id), after, hasMore });
  }

  async #fetch({ requests, device }: ComputerConnection, id: string): Promise<void> {
    const bytes = this.hasSpace
      ? await requests.get(bytesOf(this.id), id, FOLDER_CHUNK.batch, FOLDER_BATCH_BYTES_MAX)
      : undefined;
    // An empty answer means that the computer has dropped the batch in favour of newer batches, which it lists next.
    if (bytes?.length === 0) return;
    const isValid = bytes !== undefined && toHex(sha256Bytes(bytes)) === id && this.hasSpace;
    const changes = isValid ? await acceptedChanges(this.#deps.topic, this, device, bytes) : 'lost';
    if (typeof changes === 'string') this.#hasMissed = true;
    else if (bytes && changes) this.add(bytes, changes);
  }
}
