// [BOX-2] [BOX-4] Defines the limits of requests, and translates requests to and from the catalog. This file needs
// neither a disk nor HTTP, so the mailbox in the clients' tests answers with the same code.

import {
  BLOCK_BYTES,
  MAILBOX_ITEM_LIFE_MAX_MS,
  MAILBOX_ITEM_SPAN_MAX,
  MAILBOX_KEY_LIFE_MAX_MS,
  MAILBOX_PUT_BYTES_MAX,
  MAILBOX_READ_BYTES_MAX,
  MAILBOX_STREAMS_MAX,
} from '@rockpool/protocol/limits';
import type {
  BackupItem,
  MailboxAnswer,
  MailboxItem,
  MailboxSlice,
  MailboxTicket,
} from '@rockpool/protocol/mailbox';
import { type Cursor, type Listing, rangesOf, type Slice } from './catalog/catalog.ts';
import type { ItemRow } from './catalog/entries.ts';
import { Refusal } from './refusal.ts';

/**
 * `items` bounds the memory use. `namespaceItems` and `namespaceStreams` keep the answer to a `look` request within
 * MAILBOX_ANSWER_BYTES_MAX, because that answer lists at most one range per item.
 */
export const COUNTS_MAX = {
  items: 1_000_000,
  namespaceItems: 200_000,
  namespaceStreams: MAILBOX_STREAMS_MAX,
};
export const BODY_BYTES_MAX = {
  look: 1024,
  read: 128 * 1024,
  put: MAILBOX_PUT_BYTES_MAX + 128 * 1024,
  drop: 128 * 1024,
  switch: 2048,
  wait: 64 * 1024,
  limit: 1024,
  undo: 1024,
  people: 32 * 1024,
} as const;
/** Each item that is read costs one request to the store, so the number is limited. */
export const BACKUP_READ_ITEMS_MAX = 1024;

export type Asker = Pick<MailboxTicket, 'pool' | 'user' | 'owner'>;
export type NewRow = ItemRow & { readonly data: Uint8Array };

/** Returns the total size of the items. Throws a Refusal if an item is malformed or a size limit is exceeded. */
export function checkedBytes(
  items: readonly (MailboxItem | BackupItem)[],
  fileBytesMax: number,
): number {
  let bytes = 0;
  for (const { kind, from, to, data } of items) {
    if (to <= from || to - from > MAILBOX_ITEM_SPAN_MAX) throw new Refusal('malformed');
    if (kind === 'file' && to > Math.ceil(fileBytesMax / BLOCK_BYTES))
      throw new Refusal('tooLarge');
    bytes += data.length;
  }
  if (bytes > MAILBOX_PUT_BYTES_MAX) throw new Refusal('tooLarge');
  return bytes;
}

export function rowOf({ pool, user }: Asker, item: MailboxItem, id: number, nowMs: number): NewRow {
  const { kind, from, to, data } = item;
  const lifeMaxMs = kind === 'key' ? MAILBOX_KEY_LIFE_MAX_MS : MAILBOX_ITEM_LIFE_MAX_MS;
  return {
    ...{ pool: hex(pool), account: hex(user), kind, name: hex(item.name), from, to },
    reader: item.reader && hex(item.reader),
    id,
    data,
    bytes: data.length,
    expiryMs: nowMs + Math.min(item.lifeMs, lifeMaxMs),
    order: 0,
  };
}

export function answerOf(listing: Listing): MailboxAnswer<'look'> {
  const streams = listing.streams.map((stream) => ({
    account: Buffer.from(stream.account, 'hex'),
    kind: stream.kind,
    name: Buffer.from(stream.name, 'hex'),
    ranges: rangesOf(stream),
    version: stream.version,
  }));
  const switched = listing.switch && { switch: listing.switch };
  const whole = listing.isWhole ? 1 : 0;
  return { v: 1, cursor: encodeCursor(listing.cursor), whole, streams, ...switched };
}

/** Chooses as many of the slices' items as fit into one answer. */
export function chooseToRead<Asked, Found extends { readonly bytes: number }>(
  slices: readonly Asked[],
  itemsMax: number,
  find: (slice: Asked) => Iterable<Found>,
) {
  const chosen: (readonly [place: number, Found])[] = [];
  let bytes = 0;
  for (const [place, slice] of slices.entries()) {
    for (const item of find(slice)) {
      if (bytes + item.bytes > MAILBOX_READ_BYTES_MAX || chosen.length === itemsMax)
        return { chosen, bytes, more: 1 } as const;
      chosen.push([place, item]);
      bytes += item.bytes;
    }
  }
  return { chosen, bytes, more: 0 } as const;
}

export function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('hex');
}

export function sliceOf({ account, kind, name, from, to }: MailboxSlice): Slice {
  return { account: hex(account), kind, name: hex(name), from, to };
}

export function encodeCursor(cursor: Cursor): Buffer {
  return Buffer.from(Float64Array.from(cursor).buffer);
}

export function decodeCursor(bytes: Uint8Array | undefined): Cursor | undefined {
  if (bytes?.length !== 16) return undefined;
  const [incarnation = -1, changes = -1] = new Float64Array(new Uint8Array(bytes).buffer);
  return Number.isInteger(changes) ? [incarnation, changes] : undefined;
}
