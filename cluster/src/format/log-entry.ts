// A log entry, [STO-8], the same in the store and on the wire: group u32 | index u64 | term u64 | checksum
// u32 | kind u8 (0 noop, 1 command, 2 configuration) | rule version u16 | entry time u64 (ms) | table epoch
// u32 | body length u32 | body. The body is the command, a configuration [STO-17], or empty in a noop. The
// checksum is CRC-32 over the previous entry's checksum (u32, 0 before the first) and all other fields, so
// that missing or changed entries are detected.

import { crc32 } from 'node:zlib';
import type { Entry, EntryContent, EntryKind, LogBase } from '../core/entry.ts';
import { ByteReader, ByteWriter } from './bytes.ts';
import { configurationBytes, decodeConfiguration, encodeConfiguration } from './configuration.ts';

/** The largest command, including its header. */
export const COMMAND_BYTES_MAX = 262_144;
export const ENTRY_HEAD_BYTES = 43;
const KINDS: readonly EntryKind[] = ['noop', 'command', 'configuration'];
const EMPTY_BYTES = new Uint8Array(0);
/**
 * Buffer for the fields that a checksum covers, except the body. Reused, since each checksum is computed
 * before the next begins.
 */
const COVERED = new ByteWriter(ENTRY_HEAD_BYTES);

export function logEntryBytes({ command, configuration }: EntryContent): number {
  const bodyBytes = configuration ? configurationBytes(configuration) : command.length;
  return ENTRY_HEAD_BYTES + bodyBytes;
}

/** One or more entries without separators. */
export function encodeLogEntries(entries: readonly Entry[]): Uint8Array {
  const writer = new ByteWriter(entries.reduce((sum, entry) => sum + logEntryBytes(entry), 0));
  for (const entry of entries) writeLogEntry(writer, entry);
  return writer.finish();
}

export function writeLogEntry(writer: ByteWriter, entry: Entry): void {
  const body = bodyOf(entry);
  writer.u32(entry.group).u64(entry.index).u64(entry.term).u32(entry.checksum);
  writeTail(writer, entry, body.length).bytes(body);
}

/** Reads one entry; marks the reader as bad if it is malformed. */
export function readLogEntry(reader: ByteReader): Entry | undefined {
  const group = reader.u32();
  const index = reader.u64();
  const term = reader.u64();
  const checksum = reader.u32();
  const kind = KINDS[reader.u8()];
  const ruleVersion = reader.u16();
  const entryTimeMs = reader.u64();
  const tableEpoch = reader.u32();
  const length = reader.u32();
  if (length > COMMAND_BYTES_MAX) reader.fail();
  const body = reader.bytes(length);
  if (kind === undefined || reader.bad) {
    reader.fail();
    return undefined;
  }
  const command = kind === 'configuration' ? EMPTY_BYTES : body;
  const entry = {
    group,
    index,
    term,
    checksum,
    kind,
    ruleVersion,
    entryTimeMs,
    tableEpoch,
    command,
  };
  if (kind !== 'configuration') return entry;
  const configuration = decodeConfiguration(body);
  // A configuration without voters is never proposed.
  if (configuration === undefined || configuration.voters.length === 0) {
    reader.fail();
    return undefined;
  }
  return { ...entry, configuration };
}

/** undefined unless the bytes are one or more whole entries. */
export function decodeLogEntries(bytes: Uint8Array): readonly Entry[] | undefined {
  const reader = new ByteReader(bytes);
  const entries: Entry[] = [];
  do {
    const entry = readLogEntry(reader);
    if (entry === undefined) return undefined;
    entries.push(entry);
  } while (reader.remaining > 0);
  return entries;
}

export function chainChecksum(previousChecksum: number, content: EntryContent): number {
  const body = bodyOf(content);
  const covered = COVERED.rewind().u32(previousChecksum);
  covered.u32(content.group).u64(content.index).u64(content.term);
  return crc32(body, crc32(writeTail(covered, content, body.length).finish()));
}

/** An entry that has no index yet. */
export type UnplacedEntry = Omit<EntryContent, 'index'>;

/** Numbers the entries and chains their checksums, continuing after `last`. */
export function chained(
  last: Pick<LogBase, 'index' | 'checksum'>,
  contents: readonly UnplacedEntry[],
): readonly Entry[] {
  let { index, checksum } = last;
  return contents.map((unplaced) => {
    index += 1;
    const content = { ...unplaced, index };
    checksum = chainChecksum(checksum, content);
    return { ...content, checksum };
  });
}

function bodyOf({ command, configuration }: EntryContent): Uint8Array {
  return configuration === undefined ? command : encodeConfiguration(configuration);
}

/** Writes the fields between the checksum and the body. */
function writeTail(writer: ByteWriter, content: EntryContent, bodyBytes: number): ByteWriter {
  return writer
    .u8(KINDS.indexOf(content.kind))
    .u16(content.ruleVersion)
    .u64(content.entryTimeMs)
    .u32(content.tableEpoch)
    .u32(bodyBytes);
}
