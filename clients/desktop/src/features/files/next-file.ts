// Finds the next file that no command has saved yet. Downloads it if necessary, even if it is too large to be downloaded
// automatically.

import type {
  BlobPort,
  ClientView,
  Clock,
  FileEntry,
  Id,
  PoolView,
  Rockpool,
} from '@rockpool/client-core';
import { bytesInWords } from '@rockpool/client-core/for-commands';
import type { AgentProgress } from '../../agent/control-messages.ts';
import type { Caller } from '../../agent/control-server.ts';
import type { Present } from '../../agent/find-messages.ts';
import { allPools, countOnlineDevices, fileEntries, hasAllFiles } from '../../agent/pool-facts.ts';
import { unlessRefused, waitForView } from '../../agent/wait-for-view.ts';
import { RESERVE_BYTES } from '../../platform/adapters/disk-reserve.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { ReportedError } from '../../platform/failure.ts';
import type { CompleteFile } from './file-types.ts';
import type { SavedFiles } from './saved-files.ts';

export interface NextFileOptions {
  readonly rockpool: Rockpool;
  readonly blobs: BlobPort;
  readonly saved: SavedFiles;
  readonly caller: Caller;
  /** If set, only files from this pool are returned. */
  readonly pool?: Id;
  /** If true and every file is saved, the request waits until somebody offers another file. */
  readonly wait: boolean;
  readonly isOnce?: boolean;
  readonly clock: Clock;
  /** The time at which the agent started. */
  readonly startedMs: number;
  readonly onProgress: (event: AgentProgress) => void;
}

interface OfferedFile {
  readonly pool: PoolView;
  readonly entry: FileEntry;
}

/** Resolves to null if every file is saved and `wait` is false, or if `isOnce` is set and no further file arrives in time. */
export async function nextFile(options: NextFileOptions): Promise<CompleteFile | null> {
  const { rockpool, saved, caller } = options;
  const refused = new AbortController();
  const downloads = new Downloads(options, refused);
  const patience = new DownloadTimeout(options.clock, options.startedMs);
  const signal = AbortSignal.any([caller.gone, refused.signal, patience.over]);
  const select = (view: ClientView) => {
    const pools = allPools(view).filter(({ id }) => id === (options.pool ?? id));
    const areRead = pools.every((pool) => hasAllFiles(rockpool, pool));
    const unsaved = filesFromOthers(pools, view.me?.deviceId).filter(({ pool, entry }) => {
      const { isPaused, isLoading } = entry.transfer;
      return saved.isAvailable(pool.id, entry.id) && !isPaused && !isLoading;
    });
    const complete = unsaved.find(({ entry }) => entry.transfer.state === 'complete');
    if (complete !== undefined) {
      // The file is reserved in the same event-loop turn that selects it, so that two commands never get the same file.
      saved.reserve(complete.pool.id, complete.entry.id, caller);
      return complete;
    }
    downloads.update(unsaved);
    for (const { pool, entry } of unsaved) {
      if (entry.transfer.state === 'receiving') options.onProgress(receivingProgress(pool, entry));
    }
    const [oldest] = unsaved;
    if (oldest !== undefined && unsaved.every(({ entry }) => !entry.transfer.peopleOnline)) {
      options.onProgress({ ...receivingProgress(oldest.pool, oldest.entry), isUnavailable: true });
    }
    if (!areRead) return undefined;
    if (options.isOnce) patience.update(unsaved.map(({ entry }) => entry));
    return unsaved.length > 0 || options.wait || options.isOnce ? undefined : null;
  };
  try {
    for (;;) {
      const file = await waitForView(rockpool, signal, unlessRefused(select));
      const ready = file && (await completeFile(rockpool, file, signal));
      if (ready !== undefined) return ready;
      if (file !== null) saved.release(file.pool.id, file.entry.id);
    }
  } catch (error) {
    if (!patience.over.aborted) throw error;
    const { failure } = downloads;
    if (failure !== undefined) throw failure;
    return null;
  } finally {
    patience.stop();
  }
}

/** Downloads the file of this message, whether or not a command has saved it. */
export async function wholeFile(
  context: Pick<NextFileOptions, 'rockpool' | 'blobs'>,
  message: Present,
  gone: AbortSignal,
  onProgress: NextFileOptions['onProgress'],
): Promise<CompleteFile> {
  const { rockpool } = context;
  if (message.entry.kind !== 'file') throw new AgentError('MESSAGE_NOT_A_FILE');
  const refused = new AbortController();
  const downloads = new Downloads(context, refused);
  const signal = AbortSignal.any([gone, refused.signal]);
  const select = (view: ClientView) => {
    const pool = allPools(view).find(({ id }) => id === message.pool.id);
    const entry = fileEntries(pool).find(({ id }) => id === message.entry.id);
    if (pool && entry === undefined && !hasAllFiles(rockpool, pool)) return undefined;
    if (pool === undefined || entry === undefined) throw new AgentError('ENTRY_UNKNOWN');
    if (entry.transfer.state === 'complete') return { pool, entry };
    downloads.update([{ pool, entry }]);
    onProgress(receivingProgress(pool, entry));
    return undefined;
  };
  for (;;) {
    const ready = await completeFile(
      rockpool,
      await waitForView(rockpool, signal, unlessRefused(select)),
      signal,
    );
    if (ready !== undefined) return ready;
  }
}

/**
 * Describes a complete file for saving. Returns undefined if the content was an original on this device that has been
 * lost, so that the file must be downloaded.
 */
async function completeFile(
  rockpool: Rockpool,
  { pool, entry }: OfferedFile,
  signal: AbortSignal,
): Promise<CompleteFile | undefined> {
  const opened = await rockpool.openFile(pool.id, entry.id);
  if (!opened.ok && opened.error.code === 'FILE_ORIGINAL_LOST') {
    // The engine's view shows the lost original only a little later, so this waits for the view.
    await waitForView(rockpool, signal, (view) => {
      const files = fileEntries(allPools(view).find(({ id }) => id === pool.id));
      return files.some((it) => it.id === entry.id && it.transfer.isOriginal) ? undefined : true;
    });
    return undefined;
  }
  const blob = opened.ok ? opened.value.blobName : undefined;
  return {
    pool: { id: pool.id, name: pool.name },
    entry: entry.id,
    name: entry.name,
    size: entry.size,
    from: entry.author.name,
    mediaType: entry.mediaType,
    ...(entry.whisperTo && { isWhisper: true }),
    ...(entry.folder && { folder: entry.folder }),
    ...(blob !== undefined && { blob }),
  };
}

/**
 * Returns the files that other devices offer, oldest first, including those from the same person's other devices. Files
 * from members who were not allowed to write are omitted.
 */
function filesFromOthers(pools: readonly PoolView[], self: Id | undefined): readonly OfferedFile[] {
  return pools
    .flatMap((pool) => fileEntries(pool).map((entry) => ({ pool, entry })))
    .filter(({ entry }) => entry.deviceId !== self && !entry.isUnpermitted)
    .sort((a, b) => a.entry.timeMs - b.entry.timeMs);
}

function receivingProgress(pool: PoolView, entry: FileEntry): AgentProgress {
  const { id, name, size, transfer } = entry;
  return {
    entry: id,
    ...(entry.folder === undefined && { poolOfFile: pool.id }),
    name,
    size,
    bytes: transfer.bytesHeld,
    bytesPerSecond: transfer.bytesPerSecond,
    devices: transfer.completeOn,
    online: countOnlineDevices(pool),
  };
}

interface Context {
  readonly rockpool: Rockpool;
  readonly blobs: BlobPort;
}

interface Awaited {
  readonly pool: { readonly id: Id };
  readonly entry: FileEntry;
}

/** Requests the downloads that a command waits for. A file that does not fit on the disk does not block the other files. */
class Downloads {
  readonly #context: Context;
  readonly #refused: AbortController;
  /** The map's keys are entry ids. An Error value says why the file does not fit. */
  readonly #states = new Map<Id, 'requesting' | 'accepted' | Error>();
  #awaited: readonly Awaited[] = [];

  /** `refused` is aborted if none of the awaited files fits on the disk or within the disk limit. */
  constructor(context: Context, refused: AbortController) {
    this.#context = context;
    this.#refused = refused;
  }

  /** The error of the first awaited file that does not fit. */
  get failure(): Error | undefined {
    const states = this.#awaited.map(({ entry }) => this.#states.get(entry.id));
    return states.find((state) => state instanceof Error);
  }

  /** Requests each awaited file once. The request also retries a download that failed earlier. */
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
    // A download that cannot finish for lack of space is not requested, because it would use up the space that other
    // files need.
    const freeBytes = transfer.lacksSpace && (await blobs.freeBytes().catch(() => undefined));
    if (freeBytes !== undefined && size - transfer.bytesHeld > freeBytes - RESERVE_BYTES) {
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

/** An agent that has just started needs this long to connect to other devices and learn what they offer. */
const CATCH_UP_MS = 8_000;
/** Connected devices announce within this time that they have a file. */
const NOBODY_ONLINE_MS = 2_000;
const STALLED_MS = 60_000;

/** Decides how long `receive --once` waits for files that do not arrive. */
class DownloadTimeout {
  readonly #clock: Clock;
  readonly #caughtUpMs: number;
  readonly #over = new AbortController();
  #state: string | undefined;
  #cancel: (() => void) | undefined;

  constructor(clock: Clock, agentStartedMs: number) {
    this.#clock = clock;
    this.#caughtUpMs = agentStartedMs + CATCH_UP_MS;
  }

  /** This signal aborts when further waiting is pointless. */
  get over(): AbortSignal {
    return this.#over.signal;
  }

  /** Sets the timeout for the awaited files. The timeout restarts whenever bytes arrive. */
  update(files: readonly FileEntry[]): void {
    const bytes = files.reduce((sum, { transfer }) => sum + transfer.bytesHeld, 0);
    const isOffered = files.some(({ transfer }) => transfer.peopleOnline !== undefined);
    const waitMs = files.length === 0 ? 0 : isOffered ? STALLED_MS : NOBODY_ONLINE_MS;
    const state = `${bytes}/${waitMs}`;
    if (state === this.#state) return;
    this.#state = state;
    this.stop();
    const catchUpMs = Math.min(CATCH_UP_MS, this.#caughtUpMs - this.#clock.nowMs());
    this.#cancel = this.#clock.after(Math.max(waitMs, catchUpMs), () => this.#over.abort());
  }

  stop(): void {
    this.#cancel?.();
  }
}
