// Chooses between blocking and threaded file reads. Handing a call to a thread costs several times as much as reading
// from the system's cache, but a blocking call to a slow disk would stall the agent. So calls block only while the disk
// has just answered quickly.

import * as fs from 'node:fs';
import { promisify } from 'node:util';

const QUICK_MS = 5;
/** After a pause longer than this, the disk may have gone to sleep, so calls go to a thread again. */
const AWAKE_MS = 1000;

export interface FileCalls {
  open(path: Buffer, flags: number): number | Promise<number>;
  read(file: number, into: Uint8Array, position: number): number | Promise<number>;
  stat(path: Buffer): fs.BigIntStats | Promise<fs.BigIntStats>;
  access(path: Buffer, mode: number): void | Promise<void>;
}

const readInThread = promisify(fs.read);

const IN_THREAD: FileCalls = {
  open: promisify(fs.open),
  read: async (file, into, at) => (await readInThread(file, into, 0, into.length, at)).bytesRead,
  stat: (path) => fs.promises.stat(path, { bigint: true }),
  access: fs.promises.access,
};

const BLOCKING: FileCalls = {
  open: fs.openSync,
  read: (file, into, at) => fs.readSync(file, into, 0, into.length, at),
  stat: (path) => fs.statSync(path, { bigint: true }),
  access: fs.accessSync,
};

export type WithCalls = <T>(work: (calls: FileCalls) => Promise<T>) => Promise<T>;

/** Returns the call runner for the files of one original. The caller must yield to the event loop from time to time. */
export function fileCalls(): WithCalls {
  let quickUntilMs = 0;
  return async (work) => {
    const startMs = performance.now();
    try {
      return await work(startMs < quickUntilMs ? BLOCKING : IN_THREAD);
    } finally {
      const endMs = performance.now();
      quickUntilMs = endMs - startMs < QUICK_MS ? endMs + AWAKE_MS : 0;
    }
  };
}
