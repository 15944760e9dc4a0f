// Requests the downloads that a command waits for. A file that does not fit does not hold up the others.

import {
  type BlobPort,
  bytesInWords,
  type FileEntry,
  type Id,
  type Rockpool,
} from '@rockpool/client-core';
import { RESERVE_BYTES } from '../../platform/adapters/disk-reserve.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { ReportedError } from '../../platform/failure.ts';

interface Context {
  readonly rockpool: Rockpool;
  readonly blobs: BlobPort;
}

interface Awaited {
  readonly pool: { readonly id: Id };
  readonly entry: FileEntry;
}

export class Downloads {
  readonly #context: Context;
  readonly #refused: AbortController;
  /** By entry. An error says why the file does not fit. */
  readonly #states = new Map<Id, 'requesting' | 'accepted' | Error>();
  #awaited: readonly Awaited[] = [];

  /** `refused` aborts if none of the files fits into the disk or its limit. */
  constructor(context: Context, refused: AbortController) {
    this.#context = context;
    this.#refused = refused;
  }

  /** Why the first of the awaited files that do not fit does not. */
  get failure(): Error | undefined {
    const states = this.#awaited.map(({ entry }) => this.#states.get(entry.id));
    return states.find((state) => state instanceof Error);
  }

  /** Requests each file once. This also retries a download that failed earlier. */
  update(awaited: readonly Awaited[]): void {
    this.#awaited = awaited;
    for (const { pool, entry } of awaited) {
      const state = this.#states.get(entry.id);
      if (state === undefined) void this.#request(pool.id, entry);
      else if (state === 'accepted' && entry.transfer.state === 'failed')
        this.#states.set(entry.id, diskFull(entry));
    }
    this.#abortIfNoneFits();
  }

  async #request(pool: Id, entry: FileEntry): Promise<void> {
    const { rockpool, blobs } = this.#context;
    const { id, size, transfer } = entry;
    this.#states.set(id, 'requesting');
    // A download that cannot end would take the space that other files need.
    const room = transfer.lacksRoom && (await blobs.room().catch(() => undefined));
    if (room !== undefined && size - transfer.bytesHeld > room - RESERVE_BYTES) {
      this.#states.set(id, diskFull(entry));
    } else {
      const result = await rockpool.fetchFile(pool, id);
      const isRefused = !result.ok && result.error.code === 'DISK_LIMIT';
      this.#states.set(id, isRefused ? new ReportedError(result.error) : 'accepted');
    }
    this.#abortIfNoneFits();
  }

  #abortIfNoneFits(): void {
    const isRefused = ({ entry }: Awaited) => this.#states.get(entry.id) instanceof Error;
    if (this.#awaited.length > 0 && this.#awaited.every(isRefused))
      this.#refused.abort(this.failure);
  }
}

function diskFull({ name, size }: FileEntry): AgentError {
  return new AgentError('AGENT_DISK_FULL', `${name} (${bytesInWords(size)}) does not fit.`);
}
