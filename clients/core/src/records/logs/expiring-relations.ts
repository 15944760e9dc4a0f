// [CON-5] Identifies the relations that expire with their message, however much later they were written.

import type { Bytes } from '@rockpool/protocol';
import { SECOND_KINDS } from '@rockpool/protocol/conversation';
import type { StoredRecord } from './device-log.ts';
import { secondBodyOf } from './second-body.ts';

/** A retraction does not expire, because a device that keeps messages longer may still have the retracted message. */
export function isExpiringRelation({ header }: Pick<StoredRecord, 'header'>): boolean {
  return SECOND_KINDS.get(header.kind)?.isRelation === true;
}

/** Returns the id of the message with which a record expires, or undefined if the record is of another kind or has no body. */
export function messageOf(record: Pick<StoredRecord, 'header' | 'wire'>): Bytes | undefined {
  const body = isExpiringRelation(record) ? secondBodyOf(record) : undefined;
  return body !== undefined && 'of' in body && typeof body.of !== 'string' ? body.of : undefined;
}

/** Returns the month that a dated record is about, in the form `2027-03`. */
export function monthOf(record: Pick<StoredRecord, 'header' | 'wire'>): string | undefined {
  const body = SECOND_KINDS.get(record.header.kind)?.isDated ? secondBodyOf(record) : undefined;
  return body !== undefined && 'date' in body ? body.date.slice(0, '2027-03'.length) : undefined;
}

/**
 * Returns true if relations of this kind contain content of their message, as edits and previews do. Such relations are
 * deleted and withheld with the message.
 */
export function isPartOfMessage(kind: string): boolean {
  const { isRelation, isContent } = SECOND_KINDS.get(kind) ?? {};
  return isRelation === true && isContent === true;
}

/** Returns the id of the message whose content the record carries, as an edit or a preview does. */
export function parentMessageOf(record: Pick<StoredRecord, 'header' | 'wire'>): Bytes | undefined {
  return isPartOfMessage(record.header.kind) ? messageOf(record) : undefined;
}
