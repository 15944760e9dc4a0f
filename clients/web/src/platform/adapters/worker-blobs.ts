// Gives the service worker access to the stored files. A service worker has no synchronous access handles, so it can
// read and delete files, but not write them.

import { blobNames, folder, ignoreMissing } from './blob-folder.ts';
import type { BrowserBlobs } from './blobs.ts';

export const workerBlobs: BrowserBlobs = {
  asFile,
  async read(name, offset, length) {
    const part = (await asFile(name))?.slice(offset, offset + length);
    return new Uint8Array((await part?.arrayBuffer()) ?? []);
  },
  size: async (name) => (await asFile(name))?.size,
  names: blobNames,
  remove: async (name) => (await folder()).removeEntry(name).catch(ignoreMissing),
  write: () => Promise.reject(new Error('the service worker cannot write files')),
  flush: async () => {},
  freeBytes: async () => undefined,
  close() {},
};

async function asFile(name: string): Promise<File | undefined> {
  return (await (await folder()).getFileHandle(name).catch(ignoreMissing))?.getFile();
}
