// [CON-5] The notes that expire with their message, however much later they were written.

import type { Bytes } from '@rockpool/protocol';
import { SECOND_KINDS } from '@rockpool/protocol/conversation';
import type { StoredRecord } from './device-log.ts';
import { secondBodyOf } from './second-body.ts';

/** A retraction does not expire, because a device that keeps messages longer may still have the retracted message. */
export function isExpiringRelation({ header }: Pick<StoredRecord, 'header'>): boolean {
  return SECOND_KINDS.get(header.kind)?.isRelation === true;
}

/** The id of the message with which a record expires. Undefined for other kinds, and without a body. */
export function messageOf(record: Pick<StoredRecord, 'header' | 'wire'>): Bytes | undefined {
  const body = isExpiringRelation(record) ? secondBodyOf(record) : undefined;
  return body !== undefined && 'of' in body && typeof body.of !== 'string' ? body.of : undefined;
}

/** The month that a dated note is about, as `2027-03`. */
export function monthOf(record: Pick<StoredRecord, 'header' | 'wire'>): string | undefined {
  const body = SECOND_KINDS.get(record.header.kind)?.isDated ? secondBodyOf(record) : undefined;
  return body !== undefined && 'date' in body ? body.date.slice(0, '2027-03'.length) : undefined;
}

/** Whether notes of this kind have content of their message, as edits and previews do. They are deleted and withheld with it. */
export function isPartOfMessage(kind: string): boolean {
  const { isRelation, isContent } = SECOND_KINDS.get(kind) ?? {};
  return isRelation === true && isContent === true;
}

/** The id of the message of which a record is such a part. */
export function wholeOf(record: Pick<StoredRecord, 'header' | 'wire'>): Bytes | undefined {
  return isPartOfMessage(record.header.kind) ? messageOf(record) : undefined;
}
