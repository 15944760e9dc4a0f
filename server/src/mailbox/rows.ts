// The rows of the mailbox's database. Each key begins with a letter and, but for the format's, with the pool.
// The rows of items have a fixed layout, because a start reads all of them, and CBOR would take several times as long.

import { MAILBOX_NAME_BYTES_MAX } from '@rockpool/protocol/limits';
import type { KeyRange } from '@rockpool/storage';
import type { ItemRow, Switch } from './catalog/entries.ts';

/** The version of all rows and of the block files. */
export const FORMAT = 1;
export const FORMAT_KEY = Buffer.from('f');

/** What is known of an item, its bytes unless they are in a file, and a box's switch. */
type Table = 'i' | 'd' | 's';

const KINDS = ['key', 'status', 'records', 'file'] as const;
const ID_BYTES = 32;
const POOL_END = 1 + ID_BYTES;
/** An item's row has five numbers, its kind, whether it has a reader, the account, the reader, and the name. */
const AT = { kind: 40, hasReader: 41, account: 42, reader: 74, name: 106 } as const;

export function rowKey(table: Table, pool: string, id?: number): Buffer {
  const key = Buffer.alloc(id === undefined ? POOL_END : POOL_END + 8, table);
  key.write(pool, 1, 'hex');
  if (id !== undefined) key.writeDoubleBE(id, POOL_END);
  return key;
}

/** The keys of a table, or those of one pool in it. */
export function rowRange(table: Table, pool?: string): KeyRange {
  const from = pool === undefined ? Buffer.from(table) : rowKey(table, pool);
  return { from, to: Buffer.concat([from, Buffer.alloc(POOL_END + 8, 0xff)]) };
}

export function encodeItem(row: ItemRow): Buffer {
  const bytes = Buffer.alloc(AT.name + row.name.length / 2);
  for (const [place, value] of [row.from, row.to, row.bytes, row.expiryMs, row.order].entries()) {
    bytes.writeDoubleBE(value, 8 * place);
  }
  bytes[AT.kind] = KINDS.indexOf(row.kind);
  bytes[AT.hasReader] = row.reader === undefined ? 0 : 1;
  bytes.write(row.account, AT.account, 'hex');
  bytes.write(row.reader ?? '', AT.reader, 'hex');
  bytes.write(row.name, AT.name, 'hex');
  return bytes;
}

/** `shared` returns one string for equal ones, so that the rows of a start do not each keep their own. */
export function decodeItem(
  key: Buffer,
  bytes: Buffer,
  shared: (text: string) => string,
): ItemRow | undefined {
  const kind = KINDS[bytes[AT.kind] ?? KINDS.length];
  const nameBytes = bytes.length - AT.name;
  if (kind === undefined || nameBytes < 1 || nameBytes > MAILBOX_NAME_BYTES_MAX) return undefined;
  return {
    pool: shared(key.toString('hex', 1, POOL_END)),
    id: key.readDoubleBE(POOL_END),
    from: bytes.readDoubleBE(0),
    to: bytes.readDoubleBE(8),
    bytes: bytes.readDoubleBE(16),
    expiryMs: bytes.readDoubleBE(24),
    order: bytes.readDoubleBE(32),
    kind,
    account: shared(bytes.toString('hex', AT.account, AT.reader)),
    reader: bytes[AT.hasReader] ? shared(bytes.toString('hex', AT.reader, AT.name)) : undefined,
    name: shared(bytes.toString('hex', AT.name)),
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
