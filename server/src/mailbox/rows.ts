// The rows of the mailbox's database. Each key begins with a letter for its table.
// The rows of items have a fixed layout, because a start reads all of them, and CBOR would take several times as long.

import { MAILBOX_NAME_BYTES_MAX } from '@rockpool/protocol/limits';
import type { KeyRange } from '@rockpool/storage';
import type { Position } from '../node-messages/mailbox-heartbeat.ts';
import type { ItemFacts, ItemRow, Switch } from './catalog/entries.ts';

/** The version of all rows and of the block files. */
export const FORMAT = 1;
export const FORMAT_KEY = Buffer.from('f');
/** Of a mailbox with standbys. */
export const POSITION_KEY = Buffer.from('p');

/** The payload of a row whose key says it all. */
export const MARK = Uint8Array.of(1);
/** In a drop, this stands for the hash of a stream's name. */
export const WHOLE_NAMESPACE = Buffer.alloc(16).toString('hex');

/**
 * `i`: an item's metadata. `d`: its bytes, unless they are in a file. `s`: a box's switch. `g`: a drop.
 * `e`: the erasure of a backup's object.
 */
type Table = 'i' | 'd' | 's' | 'g' | 'e';

/** It ends the items of a stream that overlap its range, and whose order is not above its own. */
export interface Drop {
  readonly pool: string;
  readonly stream: string;
  readonly from: number;
  readonly to: number;
  readonly order: number;
  readonly endMs: number;
}

const KINDS = ['key', 'status', 'records', 'file'] as const;
/** An item's key has its order, so that a start gets the oldest first, and then the key of its bytes. */
const DATA_KEY_AT = 9;
const POOL_END = 33;
const DATA_KEY_BYTES = POOL_END + 8;
const DROP_NUMBERS_AT = POOL_END + WHOLE_NAMESPACE.length / 2;
/** An item's row has four numbers, its kind, whether it has a reader, the account, the reader, and the name. */
const AT = { kind: 32, hasReader: 33, account: 34, reader: 66, name: 98 } as const;

/** The row has no room for a flag that 0.5.0 would ignore, so an item is marked as ordered by this fraction of its expiry. */
const ORDERED_MARK = 0.5;

export function switchKey(pool: string): Buffer {
  return poolKey('s', pool, POOL_END);
}

export function dataKey(pool: string, id: number): Buffer {
  const key = poolKey('d', pool, DATA_KEY_BYTES);
  key.writeDoubleBE(id, POOL_END);
  return key;
}

export function itemKey(pool: string, { id, order }: ItemFacts): Buffer {
  const key = Buffer.alloc(DATA_KEY_AT + DATA_KEY_BYTES, 'i');
  key.writeDoubleBE(order, 1);
  key.set(dataKey(pool, id), DATA_KEY_AT);
  return key;
}

export function dataKeyIn(key: Buffer): Buffer {
  return key.subarray(DATA_KEY_AT);
}

/** The id of an item, from its key. */
export function idIn(key: Buffer): number {
  return key.readDoubleBE(DATA_KEY_AT + POOL_END);
}

/** The pool of a drop, or of the key of an item's bytes. */
export function poolIn(key: Buffer): string {
  return key.toString('hex', 1, POOL_END);
}

/** The period comes first, so that old erasures lie together. */
export function erasureKey(period: number, hash: Buffer): Buffer {
  const start = Buffer.alloc(5, 'e');
  start.writeUInt32BE(period, 1);
  return Buffer.concat([start, hash]);
}

export function dropKey({ pool, stream, from, to, order, endMs }: Drop): Buffer {
  const key = poolKey('g', pool, DROP_NUMBERS_AT + 32);
  key.write(stream, POOL_END, 'hex');
  for (const [place, value] of [from, to, order, endMs].entries())
    key.writeDoubleBE(value, DROP_NUMBERS_AT + 8 * place);
  return key;
}

export function decodeDrop(key: Buffer): Drop {
  const at = (place: number) => key.readDoubleBE(DROP_NUMBERS_AT + 8 * place);
  const [pool, stream] = [poolIn(key), key.toString('hex', POOL_END, DROP_NUMBERS_AT)];
  return { pool, stream, from: at(0), to: at(1), order: at(2), endMs: at(3) };
}

/** Undefined for a row that stands alone. */
export function tableOf(key: Uint8Array): string | undefined {
  return key.length > 1 ? String.fromCharCode(key[0] ?? 0) : undefined;
}

/** The keys of a table. With a pool, those of its items' bytes. */
export function rowRange(table: Table, pool?: string): KeyRange {
  const from = pool === undefined ? Buffer.from(table) : poolKey(table, pool, POOL_END);
  return { from, to: Buffer.concat([from, Buffer.alloc(DATA_KEY_BYTES, 0xff)]) };
}

function poolKey(table: Table, pool: string, bytes: number): Buffer {
  const key = Buffer.alloc(bytes, table);
  key.write(pool, 1, 'hex');
  return key;
}

export function encodeItem(row: ItemRow): Buffer {
  const bytes = Buffer.alloc(AT.name + row.name.length / 2);
  const expiry = Math.ceil(row.expiryMs) - (row.isUnordered ? 0 : ORDERED_MARK);
  for (const [place, value] of [row.from, row.to, row.bytes, expiry].entries()) {
    bytes.writeDoubleBE(value, 8 * place);
  }
  bytes[AT.kind] = KINDS.indexOf(row.kind);
  bytes[AT.hasReader] = row.reader === undefined ? 0 : 1;
  bytes.write(row.account, AT.account, 'hex');
  bytes.write(row.reader ?? '', AT.reader, 'hex');
  bytes.write(row.name, AT.name, 'hex');
  return bytes;
}

export function decodeItem(key: Buffer, bytes: Buffer): ItemRow | undefined {
  const kind = KINDS[bytes[AT.kind] ?? KINDS.length];
  const nameBytes = bytes.length - AT.name;
  if (kind === undefined || nameBytes < 1 || nameBytes > MAILBOX_NAME_BYTES_MAX) return undefined;
  return {
    order: key.readDoubleBE(1),
    pool: key.toString('hex', DATA_KEY_AT + 1, DATA_KEY_AT + POOL_END),
    id: idIn(key),
    from: bytes.readDoubleBE(0),
    to: bytes.readDoubleBE(8),
    bytes: bytes.readDoubleBE(16),
    expiryMs: Math.ceil(bytes.readDoubleBE(24)),
    isUnordered: Number.isInteger(bytes.readDoubleBE(24)),
    kind,
    account: bytes.toString('hex', AT.account, AT.reader),
    reader: bytes[AT.hasReader] ? bytes.toString('hex', AT.reader, AT.name) : undefined,
    name: bytes.toString('hex', AT.name),
  };
}

export function encodeSwitch({ on, setting }: Switch): Buffer {
  return Buffer.concat([Buffer.of(on), setting]);
}

export function decodeSwitch(key: Buffer, bytes: Buffer): readonly [pool: string, Switch] {
  const setting = new Uint8Array(bytes.subarray(1));
  return [key.toString('hex', 1), { on: bytes[0] === 1 ? 1 : 0, setting }];
}

export function encodePosition({ term, index }: Position): Buffer {
  const bytes = Buffer.alloc(16);
  bytes.writeDoubleBE(term, 0);
  bytes.writeDoubleBE(index, 8);
  return bytes;
}

export function decodePosition(bytes: Buffer): Position {
  return { term: bytes.readDoubleBE(0), index: bytes.readDoubleBE(8) };
}

/** The same memory, with the methods of a Buffer. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
