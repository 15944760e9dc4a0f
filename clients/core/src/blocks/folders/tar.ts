// Computes where the entries of a folder lie in its archive, and builds their headers. The format is pax (POSIX.1-2017,
// "pax Interchange Format"). Nothing here parses a header: readers compute the same positions from the manifest.

import { BLOCK_BYTES, type Bytes, concatBytes, utf8 } from '@rockpool/protocol';
import type { FolderEntry, ManifestEntry } from './manifest.ts';

export const RECORD_BYTES = 512;
const NAME_BYTES_MAX = 100;
/** A header has 11 octal digits for a size or time. */
const NUMBER_MAX = 8 ** 11 - 1;
const SPACE = 0x20;
/** The shortest comment field that pads an extended header needs this much space. */
const COMMENT_BYTES_MIN = 16;
const STRICT_UTF8 = new TextDecoder('utf-8', { fatal: true });

export interface Place {
  readonly headerOffset: number;
  /** The entry's content begins at this offset in the archive. */
  readonly offset: number;
}

/** Returns the entries with their positions, and the length of the archive including the two empty records that end it. */
export function layOut<T extends ManifestEntry>(entries: readonly T[]) {
  let end = 0;
  const placed = entries.map((entry): T & Place => {
    const headerOffset = end;
    const length = paxFields(entry).length + (entry.isAligned ? COMMENT_BYTES_MIN : 0);
    const earliest = end + RECORD_BYTES + (length === 0 ? 0 : RECORD_BYTES + padded(length));
    const offset = entry.isAligned ? padded(earliest, BLOCK_BYTES) : earliest;
    end = offset + padded(entry.size);
    return { ...entry, headerOffset, offset };
  });
  return { placed, length: end + 2 * RECORD_BYTES };
}

/** Returns all bytes between the entry's `headerOffset` and `offset`. */
export function headerOf(entry: ManifestEntry & Place, marksBinaryPaths = false): Bytes {
  const { path, kind, size, modifiedMs } = entry;
  const mode = kind === 'file' ? 0o644 : 0o755;
  const seconds = Math.max(0, Math.floor(modifiedMs / 1000));
  const own = headerRecord(path, kind === 'folder' ? '5' : '0', mode, size, seconds);
  const space = entry.offset - entry.headerOffset - 2 * RECORD_BYTES;
  const free = space - (entry.isAligned ? COMMENT_BYTES_MIN : 0);
  const named = marksBinaryPaths ? withCharset(paxFields(entry), path, free) : paxFields(entry);
  const fields = entry.isAligned ? withComment(named, space) : named;
  if (fields.length === 0) return own;
  const extended = headerRecord(utf8('PaxHeader'), 'x', 0o644, fields.length, seconds);
  return concatBytes(extended, fields, new Uint8Array(padded(fields.length) - fields.length), own);
}

function padded(length: number, unit = RECORD_BYTES): number {
  return Math.ceil(length / unit) * unit;
}

/**
 * Adds `hdrcharset=BINARY` for a path that is not UTF-8, because bsdtar fails on such a path otherwise. The field is
 * added only if it fits in the existing padding, because all Rockpool releases compute the entries' offsets without it.
 */
function withCharset(fields: Bytes, path: Bytes, bytesMax: number): Bytes {
  if (isUtf8(path)) return fields;
  const marked = concatBytes(paxField('hdrcharset', utf8('BINARY')), fields);
  return marked.length <= bytesMax ? marked : fields;
}

function isUtf8(bytes: Bytes): boolean {
  try {
    STRICT_UTF8.decode(bytes);
    return true;
  } catch {
    return false;
  }
}

/** Fills the fields up to `length` with a comment, which tar ignores. */
function withComment(fields: Bytes, length: number): Bytes {
  const filled = new Uint8Array(length).fill(SPACE);
  filled.set(concatBytes(fields, utf8(`${length - fields.length} comment=`)));
  filled.set(utf8('\n'), length - 1);
  return filled;
}

/**
 * Returns the pax fields for what a plain header cannot represent. That includes non-ASCII names, which Windows
 * programs would read in their own code page.
 */
function paxFields({ path, size }: FolderEntry): Bytes {
  const isPlain = path.length <= NAME_BYTES_MAX && path.every((byte) => byte < 0x80);
  return concatBytes(
    ...(isPlain ? [] : [paxField('path', path)]),
    ...(size <= NUMBER_MAX ? [] : [paxField('size', utf8(String(size)))]),
  );
}

/** A field has the form "LENGTH key=value\n", where LENGTH counts its own digits too. */
function paxField(key: string, value: Bytes): Bytes {
  const rest = ` ${key}=\n`.length + value.length;
  const length = rest + String(rest + String(rest).length).length;
  return concatBytes(utf8(`${length} ${key}=`), value, utf8('\n'));
}

function headerRecord(name: Bytes, type: string, mode: number, size: number, seconds: number) {
  const record = new Uint8Array(RECORD_BYTES);
  const setText = (at: number, text: string) => {
    for (let i = 0; i < text.length; i++) record[at + i] = text.charCodeAt(i);
  };
  const setNumber = (at: number, digits: number, value: number) =>
    setText(at, Math.min(value, NUMBER_MAX).toString(8).padStart(digits, '0'));
  record.set(name.subarray(0, NAME_BYTES_MAX));
  setNumber(100, 7, mode);
  setNumber(108, 7, 0);
  setNumber(116, 7, 0);
  setNumber(124, 11, size);
  setNumber(136, 11, seconds);
  setText(156, type);
  setText(257, 'ustar\x0000');
  // The checksum counts its own field as spaces.
  record.fill(SPACE, 148, 156);
  const checksum = record.reduce((sum, byte) => sum + byte, 0);
  setText(148, `${checksum.toString(8).padStart(6, '0')}\0`);
  return record;
}
