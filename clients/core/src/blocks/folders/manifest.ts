// Encodes and decodes the manifest, which lists a folder's contents at the end of the folder's archive
// (docs/internals/protocol/files.md, "Folders").

import type { Bytes } from '@rockpool/protocol';
import { FOLDER_ENTRIES_MAX, FOLDER_MANIFEST_BYTES_MAX, FOLDER_PATH_BYTES_MAX } from '../limits.ts';

export interface FolderEntry {
  /**
   * The path is relative to the folder, with `/` between names. It consists of bytes, because a name on Linux need not
   * be UTF-8.
   */
  readonly path: Bytes;
  readonly kind: 'file' | 'executable' | 'folder';
  /** The size is 0 for a folder. */
  readonly size: number;
  readonly modifiedMs: number;
}

export interface ManifestEntry extends FolderEntry {
  /** Is true if the entry's content starts at a block boundary of the archive. */
  readonly isAligned?: boolean;
}

/** This value is added to the kind byte of an aligned entry. */
const ALIGNED = 128;
const KINDS = ['file', 'executable', 'folder'] as const;
/** Before its path, an entry has its kind (1 byte), the path's length (2), its size (6) and its time (6). */
const ENTRY_BYTES = 15;
/** The magic number is "RPF1" in ASCII. */
const MAGIC = 0x52504631;
/** The trailer has the length of the entries (4 bytes) and MAGIC (4 bytes). */
export const TRAILER_BYTES = 8;
const UINT48_MAX = 2 ** 48 - 1;

/** Returns undefined if there are too many entries, or a path is too long. */
export function encodeManifest(entries: readonly ManifestEntry[]): Bytes | undefined {
  const length = entries.reduce((sum, { path }) => sum + ENTRY_BYTES + path.length, 0);
  if (entries.length > FOLDER_ENTRIES_MAX || length > FOLDER_MANIFEST_BYTES_MAX) return undefined;
  if (entries.some(({ path }) => path.length > FOLDER_PATH_BYTES_MAX)) return undefined;
  const bytes = new Uint8Array(length + TRAILER_BYTES);
  const view = new DataView(bytes.buffer);
  let at = 0;
  for (const { path, kind, size, modifiedMs, isAligned } of entries) {
    view.setUint8(at, KINDS.indexOf(kind) + (isAligned ? ALIGNED : 0));
    view.setUint16(at + 1, path.length);
    setUint48(view, at + 3, size);
    setUint48(view, at + 9, modifiedMs);
    bytes.set(path, at + ENTRY_BYTES);
    at += ENTRY_BYTES + path.length;
  }
  view.setUint32(at, length);
  view.setUint32(at + 4, MAGIC);
  return bytes;
}

/**
 * Returns the length of the entries before the trailer. Returns undefined if the bytes are not a trailer, or the length
 * is too large.
 */
export function manifestLength(trailer: Bytes): number | undefined {
  const view = viewOf(trailer);
  if (trailer.length !== TRAILER_BYTES || view.getUint32(4) !== MAGIC) return undefined;
  const length = view.getUint32(0);
  return length <= FOLDER_MANIFEST_BYTES_MAX ? length : undefined;
}

/** Decodes the entries without the trailer. Returns undefined if the entries are malformed or too many. */
export function decodeManifest(bytes: Bytes): readonly ManifestEntry[] | undefined {
  const view = viewOf(bytes);
  const entries: ManifestEntry[] = [];
  for (let at = 0; at < bytes.length; ) {
    if (entries.length === FOLDER_ENTRIES_MAX || at + ENTRY_BYTES > bytes.length) return undefined;
    const kind = KINDS[view.getUint8(at) % ALIGNED];
    const isAligned = view.getUint8(at) >= ALIGNED;
    const pathBytes = view.getUint16(at + 1);
    const end = at + ENTRY_BYTES + pathBytes;
    const size = getUint48(view, at + 3);
    if (kind === undefined || pathBytes > FOLDER_PATH_BYTES_MAX || end > bytes.length)
      return undefined;
    if (kind === 'folder' && size > 0) return undefined;
    const path = bytes.subarray(at + ENTRY_BYTES, end);
    entries.push({ path, kind, size, modifiedMs: getUint48(view, at + 9), isAligned });
    at = end;
  }
  return entries;
}

function viewOf(bytes: Bytes): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** A time before 1970 becomes 0. */
function setUint48(view: DataView, at: number, value: number): void {
  const whole = Math.min(UINT48_MAX, Math.max(0, Math.floor(value)));
  view.setUint16(at, Math.floor(whole / 2 ** 32));
  view.setUint32(at + 2, whole % 2 ** 32);
}

function getUint48(view: DataView, at: number): number {
  return view.getUint16(at) * 2 ** 32 + view.getUint32(at + 2);
}
