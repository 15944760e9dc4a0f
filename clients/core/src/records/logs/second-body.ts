import { decodeSecondBody, type SecondBody, sha256Bytes, utf8 } from '@rockpool/protocol';
import { SECOND_KINDS } from '@rockpool/protocol/conversation';
import type { HeldRecord } from './device-log.ts';

/** Undefined if the record is of a first log, or its body is missing or malformed. */
export function secondBodyOf({
  header,
  wire,
}: Pick<HeldRecord, 'header' | 'wire'>): SecondBody | undefined {
  if (header.flags === undefined || wire.body === undefined) return undefined;
  const decoded = decodeSecondBody(header.kind, wire.body);
  if (decoded.ok) return decoded.value;
  return decoded.isNewer && { kind: 'unknown' };
}

/**
 * Changes with the kinds of second logs and their flags. Rows that were derived from records under other declarations lack what
 * their writer did not know, so they carry this number, and are made again if it differs.
 */
export const KINDS_VERSION = versionOf(
  [...SECOND_KINDS].map(([kind, { isNote, isState }]) => `${kind} ${isNote} ${isState}`).sort(),
);

/** Far above the numbers that earlier versions have counted up to. */
function versionOf(declarations: readonly string[]): number {
  const digest = sha256Bytes(utf8(declarations.join()));
  return digest.subarray(0, 3).reduce((number, byte) => number * 256 + byte, 1);
}
