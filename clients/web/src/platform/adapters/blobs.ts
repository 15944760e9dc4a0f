// Implements the engine's blob storage in a browser by sending requests to the blob worker.

import type { BlobPort } from '@rockpool/client-core';
import { blobNames } from './blob-folder.ts';
import { BLOB_FOLDER, type BlobAnswer, type BlobRequest } from './blob-messages.ts';
import workerUrl from './blob-worker.ts?worker&url';
import { trustedWorkerUrl } from './trusted-types.ts';

export interface BrowserBlobs extends BlobPort {
  /** Returns the blob as a File that the browser reads from disk, or undefined if the blob does not exist. */
  asFile(name: string): Promise<File | undefined>;
  /** Ends the worker, which releases its open files for another tab. Pending requests are rejected. */
  close(): void;
}

/**
 * Maps the browser's error names to the two that the engine distinguishes: a full disk or quota, and a browser that
 * opens files but cannot write them.
 */
const ERROR_NAMES: Readonly<Record<string, string>> = {
  QuotaExceededError: 'QuotaExceededError',
  NotSupportedError: 'NoFilesError',
};
const CLOSED = 'the file storage of this tab was closed';

type WithoutId<T> = T extends unknown ? Omit<T, 'id'> : never;
interface PendingRequest {
  resolve(answer: Extract<BlobAnswer, { ok: true }>): void;
  reject(error: Error): void;
}

export function browserBlobs(): BrowserBlobs {
  const waiting = new Map<number, PendingRequest>();
  let worker: Worker | undefined;
  let next = 0;
  let closed = false;

  const end = (reason: string) => {
    worker?.terminate();
    worker = undefined;
    for (const caller of waiting.values()) caller.reject(new Error(reason));
    waiting.clear();
  };
  const start = () => {
    const started = new Worker(trustedWorkerUrl(workerUrl), { type: 'module' });
    started.onmessage = (event: MessageEvent<BlobAnswer>) => {
      const answer = event.data;
      const caller = waiting.get(answer.id);
      waiting.delete(answer.id);
      if (answer.ok) caller?.resolve(answer);
      else caller?.reject(new DOMException(answer.message, ERROR_NAMES[answer.name] ?? 'Error'));
    };
    // The worker failed to load or crashed; the next request starts another one.
    started.onerror = (event) => end(event.message);
    return started;
  };

  const ask = (request: WithoutId<BlobRequest>, transfer: Transferable[] = []) =>
    new Promise<Extract<BlobAnswer, { ok: true }>>((resolve, reject) => {
      if (closed) return reject(new Error(CLOSED));
      const id = next++;
      waiting.set(id, { resolve, reject });
      worker ??= start();
      worker.postMessage({ ...request, id }, transfer);
    });

  return {
    async write(name, offset, data) {
      // A copy is transferred, because structured cloning would copy the whole underlying buffer, and do so twice.
      const copy = new Uint8Array(data);
      await ask({ op: 'write', name, offset, data: copy }, [copy.buffer]);
    },
    async read(name, offset, length) {
      return (await ask({ op: 'read', name, offset, length })).data ?? new Uint8Array(0);
    },
    async flush(name) {
      await ask({ op: 'flush', name });
    },
    async freeBytes() {
      const { quota, usage } = await navigator.storage.estimate();
      return quota === undefined || usage === undefined ? undefined : quota - usage;
    },
    async size(name) {
      return (await ask({ op: 'size', name })).size;
    },
    async remove(name) {
      await ask({ op: 'remove', name });
    },
    names: blobNames,
    close() {
      closed = true;
      end(CLOSED);
    },
    async asFile(name) {
      await ask({ op: 'release', name });
      try {
        const root = await navigator.storage.getDirectory();
        const folder = await root.getDirectoryHandle(BLOB_FOLDER);
        return await (await folder.getFileHandle(name)).getFile();
      } catch {
        return undefined;
      }
    },
  };
}
