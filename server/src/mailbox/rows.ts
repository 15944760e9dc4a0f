// The rows of the mailbox's database. Each key begins with a letter for its table.
// The rows of items have a fixed layout, because a start reads all of them, and CBOR would take several times as long.

import { MAILBOX_NAME_BYTES_MAX } from '@rockpool/protocol/limits';
import type { KeyRange } from '@rockpool/storage';
import type { ItemFacts, ItemRow, Switch } from './catalog/entries.ts';

/** The version of all rows and of the block files. */
export const FORMAT = 1;
export const FORMAT_KEY = Buffer.from('f');

/** What is known of an item, its bytes unless they are in a file, and a box's switch. */
type Table = 'i' | 'd' | 's';

const KINDS = ['key', 'status', 'records', 'file'] as const;
/** An item's key has its order, so that a start gets the oldest first, and then the key of its bytes. */
const DATA_KEY_AT = 9;
const POOL_END = 33;
const DATA_KEY_BYTES = POOL_END + 8;
/** An item's row has four numbers, its kind, whether it has a reader, the account, the reader, and the name. */
const AT = { kind: 32, hasReader: 33, account: 34, reader: 66, name: 98 } as const;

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
  for (const [place, value] of [row.from, row.to, row.bytes, row.expiryMs].entries()) {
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
    id: key.readDoubleBE(DATA_KEY_AT + POOL_END),
    from: bytes.readDoubleBE(0),
    to: bytes.readDoubleBE(8),
    bytes: bytes.readDoubleBE(16),
    expiryMs: bytes.readDoubleBE(24),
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

/** The same memory, with the methods of a Buffer. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
