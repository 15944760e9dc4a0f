// Saves the file of a link: where the person chooses or, if the browser cannot ask, as a download once it has arrived.

import { type ActionResult, type LinkedFile, safeFileName } from '@rockpool/client-core';
import { toHex } from '@rockpool/protocol';
import { browserBlobs } from '../../platform/adapters/blobs.ts';
import { receivedMembers } from '../files/folders/received-folder.ts';
import { zipOf } from '../files/folders/save-folder.ts';
import { saveContent, slicesOf } from '../files/save-to-disk.ts';
import { type SaveOptions, saveZip } from '../files/save-zip.ts';

/** A larger file waits in the browser's storage. */
const IN_MEMORY_BYTES_MAX = 200_000_000;
/** The browser has copied a download by then. */
const STORED_MS = 600_000;
/** The name of the stored content, so that a later visit deletes what a closed page has left. */
const STORED_KEY = 'rockpool-linked-file';

type Spool = Parameters<typeof saveZip>[0]['blobs'];

/** Resolves to the name under which it was saved; undefined if the person cancelled it. A folder becomes a ZIP file. */
export async function saveLinkedFile(
  file: LinkedFile,
  options: SaveOptions,
): Promise<ActionResult<string | undefined>> {
  const blobs = file.size <= IN_MEMORY_BYTES_MAX ? memorySpool() : storedSpool();
  if (file.folder) {
    const members = await receivedMembers(file);
    const name = safeFileName(file.folder.name);
    return members.ok
      ? saveZip({ blobs }, zipOf(name, file.size, members.value), options)
      : members;
  }
  const read = async (offset: number, length: number) => {
    options.signal.throwIfAborted();
    options.onBytes(offset);
    return file.read(offset, length);
  };
  const content = { name: safeFileName(file.name), size: file.size, read };
  return saveContent(content, async () => {
    const name = toHex(crypto.getRandomValues(new Uint8Array(16)));
    let offset = 0;
    for await (const slice of slicesOf(content)) {
      await blobs.write(name, offset, slice);
      offset += slice.length;
    }
    return blobs.asFile(name);
  });
}

/** For one content that is written from its beginning to its end. */
function memorySpool(): Spool {
  const parts: Blob[] = [];
  return {
    write: async (_name, _offset, data) => void parts.push(new Blob([data.slice()])),
    asFile: async (name) => new File(parts, name),
  };
}

function storedSpool(): Spool {
  const blobs = browserBlobs();
  const remove = (name: string | null) => name && blobs.remove(name).catch(() => {});
  return {
    async write(name, offset, data) {
      if (offset === 0) {
        await remove(localStorage.getItem(STORED_KEY));
        localStorage.setItem(STORED_KEY, name);
      }
      await blobs.write(name, offset, data);
    },
    asFile(name) {
      setTimeout(() => remove(name), STORED_MS);
      return blobs.asFile(name);
    },
  };
}
