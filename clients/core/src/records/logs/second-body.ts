// Decodes the bodies of second-log records, and computes a version number for the known kinds.

import { decodeSecondBody, type SecondBody, sha256Bytes, utf8 } from '@rockpool/protocol';
import { SECOND_KINDS } from '@rockpool/protocol/conversation';
import type { StoredRecord } from './device-log.ts';

/** Returns undefined if the record belongs to a first log, or its body is missing or malformed. */
export function secondBodyOf({
  header,
  wire,
}: Pick<StoredRecord, 'header' | 'wire'>): SecondBody | undefined {
  if (header.flags === undefined || wire.body === undefined) return undefined;
  const decoded = decodeSecondBody(header.kind, wire.body);
  if (decoded.ok) return decoded.value;
  return decoded.isNewer && { kind: 'unknown' };
}

/**
 * This number changes with the kinds of second-log records and their flags. Rows derived from records carry the number,
 * and are rebuilt if it differs, because the release that wrote them may not have known all kinds.
 */
export const KINDS_VERSION = versionOf(
  [...SECOND_KINDS]
    .map(([kind, { isRelation, isState }]) => `${kind} ${isRelation} ${isState}`)
    .sort(),
);

/** Hashes the declarations into a number of at least 2^24, which is far above earlier releases' small versions. */
function versionOf(declarations: readonly string[]): number {
  const digest = sha256Bytes(utf8(declarations.join()));
  return digest.subarray(0, 3).reduce((number, byte) => number * 256 + byte, 1);
}
