// Reads a large file from the person's disk (the "original") if a copy does not fit into the browser's storage. With a
// file handle, it stays readable after a reload, as far as the browser permits. Otherwise only this page can read it.

import type { FileSource } from '@rockpool/client-core';
import type { BrowserBlobs } from './blobs.ts';

/** Files below this size are always copied, and fail if there is not enough free space. */
export const LINKED_BYTES_MIN = 200_000_000;

/** The `original` of a FileSource in a browser. It can be passed to another tab. */
export interface Original {
  /** The content is a file, or the archive of a folder. */
  readonly content: File | Pick<FileSource, 'size' | 'read'>;
  readonly handle?: FileSystemFileHandle | undefined;
  /** True if an attempt to copy the file has failed, which can happen because browsers report more free space than there is. */
  readonly doesNotFit?: boolean;
}

export interface StoredOriginal {
  readonly handle: FileSystemFileHandle;
  readonly size: number;
  readonly lastModified: number;
}

/** Stores the handles of original files, keyed by blob name. */
export interface StoredOriginals {
  all(): Promise<ReadonlyMap<string, StoredOriginal>>;
  put(name: string, original: StoredOriginal): Promise<void>;
  remove(name: string): Promise<void>;
}

type Content = Original['content'];
/**
 * Resolves to the original's content, or to undefined while it cannot be read. With `isFresh`, the file on the disk is
 * checked again.
 */
type Link = (isFresh?: boolean) => Promise<Content | undefined>;

/** Without `stored`, originals are forgotten when the page is closed or reloaded. */
export async function linkedBlobs(
  blobs: BrowserBlobs,
  stored?: StoredOriginals,
): Promise<BrowserBlobs> {
  const links = new Map<string, Link>();
  for (const [name, original] of (await stored?.all()) ?? []) links.set(name, linkTo(original));
  const readLinked = async (link: Link, offset: number, length: number) => {
    const content = await link();
    return (content && (await readFrom(content, offset, length))) ?? new Uint8Array(0);
  };
  return {
    async link(name, original) {
      const { content, handle, doesNotFit } = original as Original;
      if (content.size < LINKED_BYTES_MIN) return false;
      if (!doesNotFit && content.size <= ((await blobs.freeBytes()) ?? content.size)) return false;
      if (stored && handle && content instanceof File) {
        const kept = { handle, size: content.size, lastModified: content.lastModified };
        const isStored = await stored.put(name, kept).then(
          () => true,
          () => false,
        );
        if (isStored) {
          links.set(name, linkTo(kept));
          return true;
        }
      }
      links.set(name, linkWhileUnchanged(content));
      return true;
    },
    async size(name) {
      const link = links.get(name);
      if (link === undefined) return blobs.size(name);
      const content = await link(true);
      // Reading fails if a file has changed since it was chosen.
      return content && (await readFrom(content, 0, 1)) ? content.size : undefined;
    },
    read(name, offset, length) {
      const link = links.get(name);
      return link ? readLinked(link, offset, length) : blobs.read(name, offset, length);
    },
    async asFile(name) {
      const content = await (links.get(name)?.(true) ?? blobs.asFile(name));
      return content instanceof File ? content : undefined;
    },
    remove: async (name) => (links.delete(name) ? stored?.remove(name) : blobs.remove(name)),
    flush: async (name) => (links.has(name) ? undefined : blobs.flush(name)),
    names: async () => [...((await blobs.names?.()) ?? []), ...links.keys()],
    write: (name, offset, data) => blobs.write(name, offset, data),
    freeBytes: () => blobs.freeBytes(),
    close: () => blobs.close(),
  };
}

function linkTo({ handle, size, lastModified }: StoredOriginal): Link {
  let file: File | undefined;
  return async (isFresh) => {
    // The person may have moved or deleted the original. The file's card then says so.
    if (isFresh || !file) file = await handle.getFile().catch(() => undefined);
    return file?.size === size && file.lastModified === lastModified ? file : undefined;
  };
}

/** For a folder's archive, only a failed read reveals that a file has changed. The link stays broken from then on. */
function linkWhileUnchanged(content: Content): Link {
  if (content instanceof File) return async () => content;
  let isChanged = false;
  const read = (offset: number, length: number) =>
    content.read(offset, length).catch((cause) => {
      isChanged = true;
      throw cause;
    });
  return async () => (isChanged ? undefined : { size: content.size, read });
}

async function readFrom(content: Content, offset: number, length: number) {
  try {
    if (!(content instanceof File)) return await content.read(offset, length);
    return new Uint8Array(await content.slice(offset, offset + length).arrayBuffer());
  } catch {
    return undefined;
  }
}
