// Finds the next file that no command has saved yet. Downloads it if necessary, even if it is too large to be downloaded
// automatically.

import type {
  ActionError,
  ClientView,
  FileEntry,
  Id,
  PoolView,
  Rockpool,
} from '@rockpool/client-core';
import { AgentError } from '../agent-errors.ts';
import type { Caller } from '../control/control-server.ts';
import type { AgentProgress, ReadyFile } from '../control/messages.ts';
import { ReportedError } from '../failure.ts';
import type { Present } from './find-messages.ts';
import { allPools, countOnlineDevices, fileEntries } from './pool-facts.ts';
import type { SavedFiles } from './saved-files.ts';
import { waitForView } from './wait-for-view.ts';

export interface NextFileOptions {
  readonly rockpool: Rockpool;
  readonly saved: SavedFiles;
  readonly caller: Caller;
  /** Only return files from this pool. */
  readonly pool?: Id;
  /** If every file is saved, wait until somebody offers another one. */
  readonly wait: boolean;
  readonly onProgress: (event: AgentProgress) => void;
}

interface OfferedFile {
  readonly pool: PoolView;
  readonly entry: FileEntry;
}

/** Resolves to null if every file is saved and `wait` is false. */
export async function nextFile(options: NextFileOptions): Promise<ReadyFile | null> {
  const { rockpool, saved, caller } = options;
  const refused = new AbortController();
  const downloads = new Downloads(rockpool, refused);
  const ready = await waitForView(
    rockpool,
    AbortSignal.any([caller.gone, refused.signal]),
    (view) => {
      const unsaved = filesFromOthers(view, options.pool).filter(({ pool, entry }) => {
        return saved.isAvailable(pool.id, entry.id);
      });
      if (unsaved.length === 0) {
        const mayGetMore = options.wait || allPools(view).some((pool) => pool.isReading);
        return mayGetMore ? undefined : null;
      }
      const complete = unsaved.find(({ entry }) => entry.transfer.state === 'complete');
      if (complete !== undefined) {
        // Reserved in the same turn, so that two commands never get the same file.
        saved.reserve(complete.pool.id, complete.entry.id);
        return complete;
      }
      for (const { pool, entry } of unsaved) {
        downloads.update(pool.id, entry);
        if (entry.transfer.state === 'receiving')
          options.onProgress(receivingProgress(pool, entry));
      }
      return undefined;
    },
  );
  if (ready === null) return null;
  const { pool, entry } = ready;
  caller.gone.addEventListener('abort', () => saved.release(pool.id, entry.id));
  return readyFile(ready);
}

/** Downloads the file of this message, whether or not a command has saved it. */
export function wholeFile(
  rockpool: Rockpool,
  message: Present,
  gone: AbortSignal,
): Promise<ReadyFile> {
  if (message.entry.kind !== 'file') throw new AgentError('MESSAGE_NOT_A_FILE');
  const refused = new AbortController();
  const downloads = new Downloads(rockpool, refused);
  return waitForView(rockpool, AbortSignal.any([gone, refused.signal]), (view) => {
    const pool = allPools(view).find(({ id }) => id === message.pool.id);
    const entry = fileEntries(pool).find(({ id }) => id === message.entry.id);
    if (pool?.isReading && entry === undefined) return undefined;
    if (pool === undefined || entry === undefined) throw new AgentError('ENTRY_UNKNOWN');
    if (entry.transfer.state === 'complete') return readyFile({ pool, entry });
    downloads.update(pool.id, entry);
    return undefined;
  });
}

function readyFile({ pool, entry }: OfferedFile): ReadyFile {
  return {
    pool: { id: pool.id, name: pool.name },
    entry: entry.id,
    name: entry.name,
    size: entry.size,
    from: entry.author.name,
    ...(entry.whisperTo && { isWhisper: true }),
  };
}

/**
 * Files that other devices offer, including other devices of the same person; the oldest first. Without those of
 * members who were not allowed to write.
 */
function filesFromOthers(view: ClientView, only: Id | undefined): readonly OfferedFile[] {
  return allPools(view)
    .filter((pool) => only === undefined || pool.id === only)
    .flatMap((pool) => fileEntries(pool).map((entry) => ({ pool, entry })))
    .filter(({ entry }) => entry.deviceId !== view.me?.deviceId && !entry.isUnpermitted)
    .sort((a, b) => a.entry.timeMs - b.entry.timeMs);
}

/** Requests the download of each file once. This also retries a download that failed earlier. */
class Downloads {
  readonly #rockpool: Rockpool;
  /** By entry; true once the engine has accepted the request. */
  readonly #accepted = new Map<Id, boolean>();

  readonly #refused: AbortController;
  #refusals = 0;

  /** `refused` aborts if none of the files fits into the disk limit. */
  constructor(rockpool: Rockpool, refused: AbortController) {
    this.#refused = refused;
    this.#rockpool = rockpool;
  }

  /** Throws AGENT_DISK_FULL if the download fails again. */
  update(pool: Id, { id, transfer }: FileEntry): void {
    const accepted = this.#accepted.get(id);
    if (accepted === undefined) {
      this.#accepted.set(id, false);
      void this.#rockpool.fetchFile(pool, id).then((result) => {
        if (!result.ok && result.error.code === 'DISK_LIMIT') this.#onRefused(result.error);
        else this.#accepted.set(id, true);
      });
    } else if (accepted && transfer.state === 'failed') throw new AgentError('AGENT_DISK_FULL');
  }

  #onRefused(error: ActionError): void {
    this.#refusals++;
    if (this.#refusals === this.#accepted.size) this.#refused.abort(new ReportedError(error));
  }
}

function receivingProgress(pool: PoolView, entry: FileEntry): AgentProgress {
  const { id, name, size, transfer } = entry;
  return {
    entry: id,
    name,
    size,
    bytes: transfer.bytesHeld,
    bytesPerSecond: transfer.bytesPerSecond,
    devices: transfer.completeOn,
    online: countOnlineDevices(pool),
  };
}
