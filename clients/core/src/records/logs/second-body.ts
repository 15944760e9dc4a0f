import { decodeSecondBody, type SecondBody } from '@rockpool/protocol';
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
