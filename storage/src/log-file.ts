// Reads a LevelDB log file or manifest. LevelDB skips the rest of a block after a damaged record, and tells nobody. Format
// (LevelDB's doc/log_format.md): blocks of 32 KiB with fragments, each masked CRC-32C u32 | length u16 | type u8 | bytes.

import { maskedCrc32c } from './table-file.ts';

const BLOCK_BYTES = 32_768;
const HEADER_BYTES = 7;
const [FULL, FIRST, LAST] = [1, 2, 4];

export interface LogFile {
  readonly records: readonly Buffer[];
  /** The damaged places that a record follows. One at the end is a write that a crash has cut short. */
  readonly gaps: number;
}

export function readLogFile(file: Buffer): LogFile {
  const records: Buffer[] = [];
  let parts: Buffer[] | undefined;
  let [gaps, isInGap] = [0, false];
  for (let at = 0; at + HEADER_BYTES <= file.length; ) {
    const remaining = BLOCK_BYTES - (at % BLOCK_BYTES);
    if (remaining < HEADER_BYTES) {
      at += remaining;
      continue;
    }
    const [end, type] = [at + HEADER_BYTES + file.readUInt16LE(at + 4), file.readUInt8(at + 6)];
    const fits = type >= FULL && type <= LAST && end <= Math.min(file.length, at + remaining);
    if (!fits || file.readUInt32LE(at) !== maskedCrc32c(file.subarray(at + 6, end))) {
      [at, parts, isInGap] = [at + 1, undefined, true];
      continue;
    }
    if (type === FULL || type === FIRST)
      [parts, gaps, isInGap] = [[], gaps + Number(isInGap), false];
    parts?.push(file.subarray(at + HEADER_BYTES, end));
    if (parts && (type === FULL || type === LAST)) records.push(Buffer.concat(parts));
    at = end;
  }
  return { records, gaps };
}
