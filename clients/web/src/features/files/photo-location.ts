// A photo is sent without the place where it was taken, unless the person wants that to be known.

import { eraseLocation } from './erase-location.ts';

/** A photo is read into memory. */
const PHOTO_BYTES_MAX = 150_000_000;
const PHOTO_NAME = /\.(jpe?g|hei[cf]|avif|webp|png|tiff?|dng)$/i;

/** The photos whose location the person wants to send. */
export const keepsLocation = new WeakSet<File>();
/** One at a time, because somebody may attach hundreds. */
let last: Promise<unknown> = Promise.resolve();

/** The same file if it has no location. Rejects if it cannot be read. */
export function withoutLocation(file: File): Promise<File> {
  const { name, size, type, lastModified } = file;
  const isPhoto = type.startsWith('image/') || PHOTO_NAME.test(name);
  if (!isPhoto || size > PHOTO_BYTES_MAX) return Promise.resolve(file);
  const result = last.then(async () => {
    const content = new Uint8Array(await file.arrayBuffer());
    const end = eraseLocation(content);
    // The rest is read from the disk when it is sent, so that many photos take little memory.
    const parts = [content.subarray(0, end), file.slice(end)];
    return end === 0 ? file : new File(parts, name, { type, lastModified });
  });
  last = result.catch(() => {});
  return result;
}

/** What is sent in place of a chosen file. It has the same size. */
export function fileToSend(file: File): Promise<File> {
  if (keepsLocation.has(file)) return Promise.resolve(file);
  return withoutLocation(file).catch(async (cause) => {
    // A file that was changed or deleted fails again when it is sent, and the person is told so.
    const isReadable = await file
      .slice(0, 1)
      .arrayBuffer()
      .then(Boolean, () => false);
    if (isReadable) throw cause;
    return file;
  });
}
