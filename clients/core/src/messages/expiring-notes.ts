// [CON-5] The notes that expire with their message, however much later they were written.

import { type Bytes, decodeAnyRecord, type WireRecord } from '@rockpool/protocol';
import type { HeldRecord } from './device-log.ts';
import { secondBodyOf } from './second-body.ts';

/** A retraction stays, because a device with a longer limit may still have its message. */
export const EXPIRING_NOTE_KINDS = [
  'reply',
  'edit',
  'reaction',
  'mention',
  'pin',
  'important',
  'confirm',
  'acknowledge',
];

/** The id of the message with which a record expires. Undefined for other kinds, and without a body. */
export function messageOf(record: Pick<HeldRecord, 'header' | 'wire'>): Bytes | undefined {
  const body = EXPIRING_NOTE_KINDS.includes(record.header.kind) ? secondBodyOf(record) : undefined;
  return body !== undefined && 'of' in body && typeof body.of !== 'string' ? body.of : undefined;
}

/** Like `messageOf`, for a record that is not verified yet. */
export function messageOfWire(wire: WireRecord): Bytes | undefined {
  const signed = decodeAnyRecord(wire.record);
  return signed.ok ? messageOf({ header: signed.value.header, wire }) : undefined;
}
