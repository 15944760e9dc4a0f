// Keeps blobs in memory, for the page that is used on borrowed computers.

import { MemoryBlobs } from '@rockpool/client-core';
import type { BrowserBlobs } from './blobs.ts';

const FILES_BYTES_MAX = 512 * 1024 * 1024;

class BorrowedBlobs extends MemoryBlobs implements BrowserBlobs {
  override bytesMax = FILES_BYTES_MAX;

  /** Reports no free space, so that files are downloaded only on request. */
  override async freeBytes(): Promise<number> {
    return 0;
  }

  async asFile(name: string): Promise<File | undefined> {
    const length = await this.size(name);
    if (length === undefined) return undefined;
    return new File([(await this.read(name, 0, length)) as Uint8Array<ArrayBuffer>], name);
  }

  close(): void {}
}

export function borrowedBlobs(): BrowserBlobs {
  return new BorrowedBlobs();
}
