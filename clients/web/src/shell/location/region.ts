// Defines regions, the byte ranges through which the parsers read and change a photo. A parser cannot leave its region,
// and all reads and writes count against one work limit, so circular pointers end the check instead of hanging the
// page.

import { type Bytes, EditedBlob } from './edited-blob.ts';

/** At most this many bytes of one metadata block are kept in memory. */
const METADATA_BYTES_MAX = 32 * 1024 * 1024;
/** Limits the work for a photo to this many times its size, plus SPARE_WORK_BYTES. */
const PASSES_MAX = 8;
const SPARE_WORK_BYTES = 1024 * 1024;
/** Each read counts as this many bytes of work in addition to its length. */
const READ_COST_BYTES = 32;
/** Each decoded copy counts as this many extra bytes of work, because every read from a copy waits for the browser. */
const COPY_COST_BYTES = 16 * 1024;
/** Parsing one file may collect at most this many segments, boxes, directories and attributes in memory. */
const LISTED_MAX = 100_000;
/** Edits are limited, because each edit adds a part to the Blob that is sent. A real photo needs a few dozen edits. */
const EDITS_MAX = 2000;
/** Regions may be nested at most this deep. An example of nesting is a thumbnail in the Exif data of a preview. */
const DEPTH_MAX = 16;
/** The `test` callback of `Region.search` may read this many bytes from its position. */
export const SIGNATURE_BYTES = 16;
const WINDOW_BYTES_MIN = 64;
const WINDOW_BYTES_MAX = 1024 * 1024;
/** JavaScript engines limit the number of arguments in a call. */
const ARGUMENTS_MAX = 8192;

/** Is thrown if part of a file cannot be parsed, or has a location that cannot be removed. */
export class Doubt extends Error {}

export type Eraser = (region: Region) => Promise<unknown>;

/**
 * These erasers are injected, because the formats can contain each other but their modules must not import each other
 * in a cycle.
 */
interface Erasers {
  /** Finds embedded files in data with an unknown layout, and erases their location. */
  readonly embedded: Eraser;
  readonly exif: Eraser;
}

/** The state and the limits that all regions of one photo share. */
export class Check {
  readonly photo: EditedBlob;
  /** The message of the first `Doubt`, which says why a location may remain. */
  doubt: string | undefined;
  depth = 0;
  edits = 0;
  inflatedBytes = 0;
  listed = 0;
  remainingWorkBytes: number;
  readonly erasers: Erasers;

  constructor(photo: EditedBlob, erasers: Erasers) {
    this.photo = photo;
    this.remainingWorkBytes = PASSES_MAX * photo.size + SPARE_WORK_BYTES;
    this.erasers = erasers;
  }

  spend(bytes: number): void {
    this.remainingWorkBytes -= READ_COST_BYTES + bytes;
    if (this.remainingWorkBytes < 0) throw new Doubt('the file takes too much work');
  }

  /** Counts items against LISTED_MAX. Must be called before the items are added to a list. */
  list(count = 1): void {
    this.listed += count;
    if (this.listed > LISTED_MAX) throw new Doubt('there are too many parts');
  }

  /** Counts decompressed bytes against their limit, and raises the work limit so that those bytes can be read. */
  addInflated(bytes: number): void {
    this.inflatedBytes += bytes;
    if (this.inflatedBytes > METADATA_BYTES_MAX) throw new Doubt('too much is compressed');
    this.remainingWorkBytes += PASSES_MAX * bytes;
  }
}

export class Region {
  readonly check: Check;
  readonly size: number;
  readonly #file: EditedBlob;
  readonly #start: number;

  constructor(check: Check, file: EditedBlob, start = 0, size = file.size) {
    this.check = check;
    this.size = size;
    this.#file = file;
    this.#start = start;
  }

  /** Throws unless the range lies within this region, as do all methods that take a range. */
  part(at: number, length = this.size - at): Region {
    if (!(at >= 0 && length >= 0 && at + length <= this.size)) throw new Doubt('a part is cut off');
    return new Region(this.check, this.#file, this.#start + at, length);
  }

  offsetOf(part: Region): number {
    return part.#start - this.#start;
  }

  read(at = 0, length = this.size - at): Promise<Bytes> {
    const start = this.part(at, length).#start;
    if (length > METADATA_BYTES_MAX) throw new Doubt('a part is too large');
    this.check.spend(length);
    return this.#file.read(start, start + length);
  }

  /** Returns a string with one character per byte. The string is shorter than `length` if the region ends first. */
  async text(at: number, length: number): Promise<string> {
    return at >= this.size ? '' : textOf(await this.read(at, Math.min(length, this.size - at)));
  }

  async number(at: number, length: number, isLittle = false): Promise<number> {
    return numberOf(await this.read(at, length), isLittle);
  }

  /** Returns the first offset at or after `from` that passes `test`, or `size` if there is none. */
  async search(from: number, test: (bytes: Bytes, at: number) => boolean): Promise<number> {
    let length = WINDOW_BYTES_MIN;
    for (let at = from; at < this.size; ) {
      const bytes = await this.read(at, Math.min(length + SIGNATURE_BYTES, this.size - at));
      const end = Math.min(length, bytes.length);
      for (let i = 0; i < end; i++) if (test(bytes, i)) return at + i;
      at += length;
      length = Math.min(2 * length, WINDOW_BYTES_MAX);
    }
    return this.size;
  }

  /**
   * Replaces a range with `bytes`. Their lengths may differ only in the outermost file, because resizing an embedded
   * file would break the offsets that the enclosing file stores.
   */
  write(at: number, bytes: Bytes, replacedLength = bytes.length): void {
    const start = this.part(at, replacedLength).#start;
    const isWhole = this.#file === this.check.photo && this.size === this.#file.size;
    if (bytes.length !== replacedLength && !isWhole) throw new Doubt('a part cannot be resized');
    if (++this.check.edits > EDITS_MAX) throw new Doubt('there are too many locations');
    this.check.spend(bytes.length);
    this.#file.replace(start, start + replacedLength, bytes);
  }

  clear(): void {
    if (this.size > METADATA_BYTES_MAX) throw new Doubt('a part is too large');
    this.write(0, new Uint8Array(this.size));
  }

  /**
   * Runs `erase`, and records a `Doubt` instead of throwing it, so that the location is still erased from the rest of
   * the photo.
   */
  async attempt(erase: Eraser): Promise<void> {
    try {
      if (++this.check.depth > DEPTH_MAX) throw new Doubt('parts are nested too deeply');
      await erase(this);
    } catch (cause) {
      if (!(cause instanceof Doubt)) throw cause;
      this.check.doubt ??= cause.message;
    } finally {
      this.check.depth--;
    }
  }

  eraseEmbedded(): Promise<void> {
    return this.attempt(this.check.erasers.embedded);
  }

  /**
   * Runs `erase` on a copy of decoded metadata. Resolves to the changed bytes, which have the same length, or to
   * undefined if there was no location.
   */
  async erasedCopy(bytes: Bytes, erase: Eraser): Promise<Bytes | undefined> {
    this.check.spend(COPY_COST_BYTES);
    const copy = new EditedBlob(new Blob([bytes]));
    await new Region(this.check, copy).attempt(erase);
    return copy.isChanged ? new Uint8Array(await copy.result().arrayBuffer()) : undefined;
  }
}

/** Runs `erase` on metadata that is stored in several pieces, by joining the pieces and writing the result back. */
export async function eraseInPieces(pieces: readonly Region[], erase: Eraser): Promise<void> {
  const [first] = pieces;
  if (first === undefined || pieces.length === 1) return first?.attempt(erase);
  const size = pieces.reduce((sum, piece) => sum + piece.size, 0);
  if (size > METADATA_BYTES_MAX) throw new Doubt('a part is too large');
  const joined = new Uint8Array(size);
  let at = 0;
  for (const piece of pieces) {
    joined.set(await piece.read(), at);
    at += piece.size;
  }
  const erased = await first.erasedCopy(joined, erase);
  if (erased === undefined) return;
  at = 0;
  for (const piece of pieces) {
    piece.write(0, erased.subarray(at, at + piece.size));
    at += piece.size;
  }
}

export function numberOf(bytes: Bytes, isLittle = false): number {
  return (isLittle ? bytes.toReversed() : bytes).reduce((sum, byte) => sum * 256 + byte, 0);
}

/** Maps each byte to the character with the same code. TextDecoder has no encoding that does this. */
export function textOf(bytes: Bytes): string {
  let text = '';
  for (let at = 0; at < bytes.length; at += ARGUMENTS_MAX) {
    text += Reflect.apply(String.fromCharCode, undefined, bytes.subarray(at, at + ARGUMENTS_MAX));
  }
  return text;
}

export function bytesOf(text: string): Bytes {
  return new Uint8Array(text.length).map((_, at) => text.charCodeAt(at));
}
