// A worker that provides random-access files in the origin private file system (OPFS). Synchronous access handles exist
// only in workers. They write in place, while a stream on the main thread would copy the whole file on each close.

import { KeyedQueues } from '@rockpool/async/serial-queue';
import { freeBuffer } from '@rockpool/client-core/free-buffer';
import { folder, ignoreMissing } from './blob-folder.ts';
import type { BlobAnswer, BlobRequest } from './blob-messages.ts';

/** Maximum number of open files; the least recently used one is closed first. */
const HANDLES_MAX = 16;

const LOCKED_TRIES_MAX = 20;
const LOCKED_RETRY_MS = 100;

/**
 * These errors mean that another tab has the file open, or that the browser closed the handle. WebKit reports both as
 * InvalidStateError, and reports UnknownError after it has lost its connection to the file system.
 */
const RETRYABLE_ERRORS = ['NoModificationAllowedError', 'InvalidStateError', 'UnknownError'];

const handles = new Map<string, FileSystemSyncAccessHandle>();
/** Files that another tab still had locked after all retries. Later attempts to open them are not retried. */
const lockedElsewhere = new Set<string>();
/** Requests for one file run one after another, because a file can have only one handle. */
const queues = new KeyedQueues();

self.onmessage = async ({ data }: MessageEvent<BlobRequest>) => {
  await queues.run(data.name, () => answer(data));
};

async function answer(request: BlobRequest): Promise<void> {
  let reply: BlobAnswer;
  const transfer: Transferable[] = [];
  try {
    reply = await run(request);
    if (reply.ok && reply.data !== undefined) transfer.push(reply.data.buffer as ArrayBuffer);
  } catch (cause) {
    const name = cause instanceof DOMException ? cause.name : 'Error';
    reply = { id: request.id, ok: false, name, message: String(cause) };
  }
  self.postMessage(reply, { transfer });
}

async function run(request: BlobRequest): Promise<BlobAnswer> {
  const { id, name } = request;
  switch (request.op) {
    case 'write':
      await withHandle(name, true, (handle) => writeAll(handle, request.offset, request.data));
      freeBuffer(request.data);
      return { id, ok: true };
    case 'read':
      return { id, ok: true, data: await read(name, request.offset, request.length) };
    case 'size': {
      const size = await withHandle(name, false, (handle) => handle.getSize()).catch(
        async (cause) => (await fileIfLocked(name, cause)).size,
      );
      return size === undefined ? { id, ok: true } : { id, ok: true, size };
    }
    case 'flush':
      await withHandle(name, false, (handle) => handle.flush());
      return { id, ok: true };
    case 'release':
      release(name);
      return { id, ok: true };
    case 'remove':
      release(name);
      await (await folder()).removeEntry(name).catch(ignoreMissing);
      return { id, ok: true };
  }
}

function writeAll(handle: FileSystemSyncAccessHandle, offset: number, data: Uint8Array): void {
  let done = 0;
  while (done < data.length) {
    const rest = data.subarray(done) as Uint8Array<ArrayBuffer>;
    const written = handle.write(rest, { at: offset + done });
    // With a full disk, private windows of Chromium return a number greater than the requested length.
    if (written === 0 || written > rest.length) {
      throw new DOMException('the disk or the quota of this site is full', 'QuotaExceededError');
    }
    done += written;
  }
}

async function read(name: string, offset: number, length: number): Promise<Uint8Array> {
  const data = new Uint8Array(length);
  try {
    const count = await withHandle(name, false, (handle) => handle.read(data, { at: offset }));
    return count === length ? data : data.slice(0, count ?? 0);
  } catch (cause) {
    const file = await fileIfLocked(name, cause);
    return new Uint8Array(await file.slice(offset, offset + length).arrayBuffer());
  }
}

/** Falls back to a read-only File, which works while another tab holds the lock. Otherwise rethrows `cause`. */
async function fileIfLocked(name: string, cause: unknown): Promise<File> {
  if (!lockedElsewhere.has(name)) throw cause;
  return (await (await folder()).getFileHandle(name)).getFile();
}

/** Returns undefined if the file does not exist. If the browser has closed the handle, `use` runs again with a new handle. */
async function withHandle<T>(
  name: string,
  create: boolean,
  use: (handle: FileSystemSyncAccessHandle) => T,
): Promise<T | undefined> {
  const handle = await open(name, create);
  if (handle === undefined) return undefined;
  try {
    return use(handle);
  } catch (cause) {
    if (!isRetryable(cause)) throw cause;
    release(name);
    const other = await open(name, create);
    return other && use(other);
  }
}

async function open(
  name: string,
  create: boolean,
): Promise<FileSystemSyncAccessHandle | undefined> {
  const known = handles.get(name);
  if (known !== undefined) {
    handles.delete(name);
    handles.set(name, known);
    return known;
  }
  const handle = await openWithRetries(name, create);
  if (handle === undefined) return undefined;
  handles.set(name, handle);
  const [oldest] = handles.keys();
  if (handles.size > HANDLES_MAX && oldest !== undefined) release(oldest);
  return handle;
}

/** Retries while another tab has the file open. The retries are limited, because a suspended tab may never close it. */
async function openWithRetries(
  name: string,
  create: boolean,
): Promise<FileSystemSyncAccessHandle | undefined> {
  const triesMax = lockedElsewhere.has(name) ? 1 : LOCKED_TRIES_MAX;
  for (let tries = 1; ; tries++) {
    try {
      const file = await (await folder()).getFileHandle(name, { create });
      if (file.createSyncAccessHandle === undefined)
        throw new DOMException('this browser has no access handles', 'NotSupportedError');
      const handle = await file.createSyncAccessHandle();
      lockedElsewhere.delete(name);
      return handle;
    } catch (cause) {
      if (!isRetryable(cause)) return ignoreMissing(cause);
      if (tries === triesMax) {
        lockedElsewhere.add(name);
        throw cause;
      }
      await new Promise((resolve) => setTimeout(resolve, LOCKED_RETRY_MS));
    }
  }
}

function release(name: string): void {
  const handle = handles.get(name);
  if (handle === undefined) return;
  handles.delete(name);
  try {
    handle.flush();
  } catch (cause) {
    if (!isRetryable(cause)) throw cause;
  } finally {
    handle.close();
  }
}

function isRetryable(cause: unknown): boolean {
  return cause instanceof DOMException && RETRYABLE_ERRORS.includes(cause.name);
}
