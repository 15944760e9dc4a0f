// Encodes the rows of the mailbox's database. Each key begins with a letter that names its table. Item rows have a
// fixed layout, because all of them are read at start-up, and CBOR would take several times as long.

import { MAILBOX_NAME_BYTES_MAX } from '@rockpool/protocol/limits';
import type { KeyRange } from '@rockpool/storage';
import type { Position } from '../node-messages/mailbox-heartbeat.ts';
import type { ItemFacts, ItemRow, Switch } from './catalog/entries.ts';

/** This format version covers all rows and the block files. */
export const FORMAT = 1;
export const FORMAT_KEY = Buffer.from('f');
/** Only a mailbox with standbys stores its replication position. */
export const POSITION_KEY = Buffer.from('p');

/** This payload is used for rows whose key contains all the information. */
export const KEY_ONLY_PAYLOAD = Uint8Array.of(1);
/** When a whole namespace is deleted, the tombstone (`Drop`) has this value instead of the hash of a stream's name. */
export const WHOLE_NAMESPACE = Buffer.alloc(16).toString('hex');

/**
 * Table `i` has the items' metadata, `d` the bytes of items that are not in a block file, and `s` the namespaces'
 * on/off switches. `g` has the tombstones of deleted items (`Drop`), and `e` those of erased backup objects.
 */
type Table = 'i' | 'd' | 's' | 'g' | 'e';

/** A drop is a tombstone. It deletes the stream's items that overlap its range and have the same or a lower `order`. */
export interface Drop {
  readonly pool: string;
  readonly stream: string;
  readonly from: number;
  readonly to: number;
  readonly order: number;
  readonly endMs: number;
}

const KINDS = ['key', 'status', 'records', 'file'] as const;
/**
 * An item's key starts with the item's `order`, so that the oldest items are loaded first. The key of the item's bytes
 * follows at this offset.
 */
const DATA_KEY_AT = 9;
const POOL_END = 33;
const DATA_KEY_BYTES = POOL_END + 8;
const DROP_NUMBERS_AT = POOL_END + WHOLE_NAMESPACE.length / 2;
/**
 * An item's row consists of four numbers, the kind, a flag for whether there is a reader, the account, the reader and
 * the name.
 */
const ITEM_ROW_OFFSETS = { kind: 32, hasReader: 33, account: 34, reader: 66, name: 98 } as const;

/**
 * An item whose `order` is reliable (see `isUnordered`) is marked by subtracting this fraction from its expiry time.
 * The row has no space for a real flag, because version 0.5.0 must still be able to read it.
 */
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

/** Returns the id in an item's key. */
export function idIn(key: Buffer): number {
  return key.readDoubleBE(DATA_KEY_AT + POOL_END);
}

/** Returns the pool id in the key of a drop or of an item's bytes. */
export function poolIn(key: Buffer): string {
  return key.toString('hex', 1, POOL_END);
}

/** Returns the key of an erased object's tombstone. Its 30-day period comes first, so that old keys form one range. */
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

/** Returns undefined for the one-letter keys, which belong to no table. */
export function tableOf(key: Uint8Array): string | undefined {
  return key.length > 1 ? String.fromCharCode(key[0] ?? 0) : undefined;
}

/** Returns the key range of a table. With `pool`, the range covers only the bytes of that pool's items. */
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
  const bytes = Buffer.alloc(ITEM_ROW_OFFSETS.name + row.name.length / 2);
  const expiry = Math.ceil(row.expiryMs) - (row.isUnordered ? 0 : ORDERED_MARK);
  for (const [place, value] of [row.from, row.to, row.bytes, expiry].entries()) {
    bytes.writeDoubleBE(value, 8 * place);
  }
  bytes[ITEM_ROW_OFFSETS.kind] = KINDS.indexOf(row.kind);
  bytes[ITEM_ROW_OFFSETS.hasReader] = row.reader === undefined ? 0 : 1;
  bytes.write(row.account, ITEM_ROW_OFFSETS.account, 'hex');
  bytes.write(row.reader ?? '', ITEM_ROW_OFFSETS.reader, 'hex');
  bytes.write(row.name, ITEM_ROW_OFFSETS.name, 'hex');
  return bytes;
}

export function decodeItem(key: Buffer, bytes: Buffer): ItemRow | undefined {
  const kind = KINDS[bytes[ITEM_ROW_OFFSETS.kind] ?? KINDS.length];
  const nameBytes = bytes.length - ITEM_ROW_OFFSETS.name;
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
    account: bytes.toString('hex', ITEM_ROW_OFFSETS.account, ITEM_ROW_OFFSETS.reader),
    reader: bytes[ITEM_ROW_OFFSETS.hasReader]
      ? bytes.toString('hex', ITEM_ROW_OFFSETS.reader, ITEM_ROW_OFFSETS.name)
      : undefined,
    name: bytes.toString('hex', ITEM_ROW_OFFSETS.name),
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

/** Returns a Buffer that shares the memory of `bytes`. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
