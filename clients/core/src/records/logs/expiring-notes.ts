// [CON-5] The notes that expire with their message, however much later they were written.

import type { Bytes } from '@rockpool/protocol';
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
