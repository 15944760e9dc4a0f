// Checks whether a LevelDB table file is damaged, and reads one that is. Every block has a CRC-32C, but LevelDB does not verify it when it
// reads, and classic-level has no option for that (verify_checksums). One flipped bit in a key, an index or a filter
// can therefore hide a row, which a checksum inside the value cannot reveal. Format (LevelDB's doc/table_format.md):
// consecutive blocks, each followed by type u8 | masked CRC-32C u32, then a footer of 48 bytes with the positions of
// the last two blocks, the meta index and the index.

const FOOTER_BYTES = 48;
const TRAILER_BYTES = 5;
/** A key in a table ends with its type u8 and its sequence number u56. */
const KEY_TAG_BYTES = 8;
const MAGIC = 0xdb4775248b80fb57n;
const MASK_DELTA = 0xa282ead8;
const UNCOMPRESSED = 0;
/** Castagnoli's polynomial, reflected. */
const POLYNOMIAL = 0x82f63b78;

interface Handle {
  readonly at: number;
  readonly length: number;
}

/** 'version': the table's index is compressed. This program never writes such a table. */
export type TableVerdict = 'whole' | 'damaged' | 'version';

/** The blocks must cover the file without a gap, and each must match its checksum. */
export function checkTable(file: Uint8Array): TableVerdict {
  const end = file.length - FOOTER_BYTES;
  if (end < 0) return 'damaged';
  const view = new DataView(file.buffer, file.byteOffset, file.byteLength);
  if (view.getBigUint64(file.length - 8, true) !== MAGIC) return 'damaged';
  const footer = new VarintReader(file, end, file.length - 8);
  const metaIndex = footer.handle();
  const index = footer.handle();
  if (metaIndex === undefined || index === undefined) return 'damaged';
  for (const { at, length } of [metaIndex, index]) {
    if (!isBlockWhole(file, { at, length }, end)) return 'damaged';
    if (file[at + length] !== UNCOMPRESSED) return 'version';
  }
  const blocks = [handlesIn(file, index), handlesIn(file, metaIndex), [metaIndex, index]];
  let covered = 0;
  for (const handles of blocks) {
    if (handles === undefined) return 'damaged';
    for (const handle of handles) {
      if (handle.at !== covered || !isBlockWhole(file, handle, end)) return 'damaged';
      covered += handle.length + TRAILER_BYTES;
    }
  }
  return covered === end ? 'whole' : 'damaged';
}

function isBlockWhole(file: Uint8Array, { at, length }: Handle, end: number): boolean {
  if (at + length + TRAILER_BYTES > end) return false;
  const view = new DataView(file.buffer, file.byteOffset, file.byteLength);
  return view.getUint32(at + length + 1, true) === maskedCrc32c(file.subarray(at, at + length + 1));
}

export function maskedCrc32c(bytes: Uint8Array): number {
  return masked(crc32c(bytes));
}

function masked(crc: number): number {
  return (((crc >>> 15) | (crc << 17)) + MASK_DELTA) >>> 0;
}

/** A row, or its deletion, as of one write. */
export interface Version {
  readonly key: Uint8Array;
  readonly sequence: number;
  readonly value: Uint8Array | null;
}

/** Also returns what it can make of damaged blocks, so the caller must check each row. `gaps` counts those blocks. */
export function readTable(file: Buffer): { versions: readonly Version[]; gaps: number } {
  const end = file.length - FOOTER_BYTES;
  const footer = new VarintReader(file, Math.max(0, end), file.length);
  const [, index] = [footer.handle(), footer.handle()];
  const listed = index && isBlockWhole(file, index, end) && handlesIn(file, index);
  const blocks = listed || leadingBlocksOf(file);
  let gaps = listed ? 0 : 1;
  const versions = blocks.flatMap((block) => {
    gaps += Number(!isBlockWhole(file, block, end));
    return entriesIn(file, block).flatMap(({ key, value }) => {
      if (key.length < KEY_TAG_BYTES) return [];
      const at = key.length - KEY_TAG_BYTES;
      const sequence = key.readUIntLE(at + 1, 6);
      return { key: key.subarray(0, at), sequence, value: value.length > 0 ? value : null };
    });
  });
  return { versions, gaps };
}

/** Without an index, a block ends where the checksum of the bytes so far stands. */
function leadingBlocksOf(file: Buffer): readonly Handle[] {
  const [blocks, [table = EMPTY]] = [[] as Handle[], TABLES];
  for (let [at, end, crc] = [0, 0, 0xffffffff]; end + TRAILER_BYTES <= file.length; end += 1) {
    crc = (table[(crc ^ file.readUInt8(end)) & 0xff] ?? 0) ^ (crc >>> 8);
    if (file[end] !== UNCOMPRESSED || file.readUInt32LE(end + 1) !== masked(~crc >>> 0)) continue;
    blocks.push({ at, length: end - at });
    [at, end, crc] = [end + TRAILER_BYTES, end + TRAILER_BYTES - 1, 0xffffffff];
  }
  return blocks;
}

/** An entry shares the beginning of its key with the one before, except at a restart. So damage ends at the next restart. */
function entriesIn(file: Buffer, { at, length }: Handle) {
  const entries: { readonly key: Buffer; readonly value: Uint8Array }[] = [];
  const count = length < 4 ? 0 : file.readUInt32LE(at + length - 4);
  const end = at + length - 4 - 4 * count;
  if (end < at) return entries;
  const startOf = (place: number) =>
    place < count ? Math.min(end, at + file.readUInt32LE(end + 4 * place)) : end;
  for (let place = 0; place < count; place += 1) {
    const reader = new VarintReader(file, startOf(place), startOf(place + 1));
    for (let key = Buffer.of(); reader.remaining > 0; ) {
      const [shared, own, valueBytes] = [reader.varint(), reader.varint(), reader.varint()];
      if (own + valueBytes > reader.remaining) break;
      key = Buffer.concat([key.subarray(0, shared), reader.bytes(own)]);
      entries.push({ key, value: reader.bytes(valueBytes) });
    }
  }
  return entries;
}

/** The values of an index block: positions of other blocks, in file order. */
function handlesIn(file: Uint8Array, { at, length }: Handle): readonly Handle[] | undefined {
  const end = at + length;
  if (length < 4) return undefined;
  const view = new DataView(file.buffer, file.byteOffset, file.byteLength);
  const entriesEnd = end - 4 - 4 * view.getUint32(end - 4, true);
  if (entriesEnd < at) return undefined;
  const handles: Handle[] = [];
  const reader = new VarintReader(file, at, entriesEnd);
  while (reader.remaining > 0) {
    reader.varint();
    const keyBytes = reader.varint();
    const valueBytes = reader.varint();
    reader.skip(keyBytes);
    const valueEnd = reader.remaining - valueBytes;
    const handle = reader.handle();
    if (handle === undefined || reader.remaining !== valueEnd) return undefined;
    handles.push(handle);
  }
  return handles;
}

/** Reads varints. After an attempt to read past the end, `left` is 0 and handles are undefined. */
export class VarintReader {
  readonly #bytes: Uint8Array;
  readonly #end: number;
  #at: number;
  #bad = false;

  constructor(bytes: Uint8Array, at: number, end: number) {
    this.#bytes = bytes;
    this.#at = at;
    this.#end = end;
  }

  get remaining(): number {
    return this.#bad ? 0 : this.#end - this.#at;
  }

  handle(): Handle | undefined {
    const at = this.varint();
    const length = this.varint();
    return this.#bad ? undefined : { at, length };
  }

  /** Reads a LEB128 number below 2^49, which is enough for any position in a file. */
  varint(): number {
    let value = 0;
    for (let factor = 1; factor < 2 ** 49; factor *= 128) {
      const byte = this.remaining > 0 ? (this.#bytes[this.#at] ?? 0) : undefined;
      if (byte === undefined) break;
      this.#at += 1;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
    this.#bad = true;
    return 0;
  }

  bytes(count: number): Uint8Array {
    const at = this.#at;
    this.skip(count);
    return this.#bytes.subarray(at, this.#at);
  }

  skip(bytes: number): void {
    if (bytes > this.remaining) this.#bad = true;
    else this.#at += bytes;
  }
}

const EMPTY = new Uint32Array(0);
/** Four lookup tables, so that crc32c can process four bytes at a time. */
const TABLES: readonly Uint32Array[] = makeTables();

function makeTables(): Uint32Array[] {
  const first = new Uint32Array(256);
  for (let byte = 0; byte < 256; byte += 1) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit += 1)
      crc = (crc & 1) === 1 ? (crc >>> 1) ^ POLYNOMIAL : crc >>> 1;
    first[byte] = crc >>> 0;
  }
  const tables = [first];
  for (let table = 1; table < 4; table += 1) {
    const former = tables[table - 1] ?? first;
    tables.push(former.map((crc) => ((first[crc & 0xff] ?? 0) ^ (crc >>> 8)) >>> 0));
  }
  return tables;
}

/** CRC-32C (RFC 3720, appendix B.4 has test vectors). */
export function crc32c(bytes: Uint8Array): number {
  const [t0 = EMPTY, t1 = EMPTY, t2 = EMPTY, t3 = EMPTY] = TABLES;
  let crc = 0xffffffff;
  let at = 0;
  for (; at + 4 <= bytes.length; at += 4) {
    crc ^=
      (bytes[at] ?? 0) |
      ((bytes[at + 1] ?? 0) << 8) |
      ((bytes[at + 2] ?? 0) << 16) |
      ((bytes[at + 3] ?? 0) << 24);
    crc =
      (t3[crc & 0xff] ?? 0) ^
      (t2[(crc >>> 8) & 0xff] ?? 0) ^
      (t1[(crc >>> 16) & 0xff] ?? 0) ^
      (t0[crc >>> 24] ?? 0);
  }
  for (; at < bytes.length; at += 1) crc = (t0[(crc ^ (bytes[at] ?? 0)) & 0xff] ?? 0) ^ (crc >>> 8);
  return (crc ^ 0xffffffff) >>> 0;
}
