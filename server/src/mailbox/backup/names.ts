// [BKP-2] Builds and parses the names of the objects in pool backups. A name contains all that the index needs, and
// uses only characters that every file system tells apart.
//
//   v1/POOL/KIND/ACCOUNT[-READER]/STREAM/FROM-TO-BYTES-WRITTEN-ORDER-CRC   an item
//   v1/POOL/state/ORDER-CRC                                                the on/off switch and the time limit
//   v1/POOL/deleted/ORDER-CRC                                              items that one request has deleted

import type { BackupItem } from '@rockpool/protocol/mailbox';

export const ROOT = 'v1/';
/** An object of this name is written and removed at once, to test whether the store accepts writes. */
export const PROBE = 'probe';
export const OBJECT_BYTES_MAX = 4 * 1024 * 1024;
/** One `deleted` object names at most this many items, at 9 bytes per item. */
export const DELETED_AT_ONCE_MAX = 200_000;

export interface StreamName {
  readonly kind: BackupItem['kind'];
  readonly account: string;
  readonly reader: string | undefined;
  readonly name: string;
}

const FACTS = ['from', 'to', 'bytes', 'writtenMs', 'order', 'crc'] as const;
/**
 * `writtenMs` is 0 if no time limit applies. `order` is the time at which the object was stored, in microseconds, and
 * is unique within the pool.
 */
export type Facts = Readonly<Record<(typeof FACTS)[number], number>>;

const POOL = /^v1\/([\da-f]{64})\/(.*)$/;
const ITEM =
  /^(key|records|file|person|values)\/([\da-f]{64})(?:-([\da-f]{64}))?\/([\da-f/]{2,321})\/(\d{1,16}(?:-\d{1,16}){5})$/;
const METADATA_OBJECT = /^(state|deleted)\/(\d{1,16})(?:-(\d{1,10}))?$/;

export function itemName({ kind, account, reader, name }: StreamName, facts: Facts): string {
  // A long stream name is split in two, because a directory name has at most 255 bytes.
  const stream = name.replace(/^.{240}(?=.)/, '$&/');
  const numbers = FACTS.map((fact) => facts[fact]).join('-');
  return `${kind}/${account}${reader ? `-${reader}` : ''}/${stream}/${numbers}`;
}

/** The `state` and `deleted` objects that version 0.5.0 stored have no checksum. */
export function metadataObjectName(note: string, order: number, crc: number | undefined): string {
  return `${note}/${order}${crc === undefined ? '' : `-${crc}`}`;
}

/** Returns undefined for a name that this version does not recognise. */
export function parseName(whole: string) {
  const [, pool = '', rest = ''] = POOL.exec(whole) ?? [];
  const [, note, order, crc] = METADATA_OBJECT.exec(rest) ?? [];
  if (note !== undefined)
    return { pool, note, order: Number(order), crc: crc === undefined ? crc : Number(crc) };
  const [, kind, account = '', reader, name = '', numbers = ''] = ITEM.exec(rest) ?? [];
  if (kind === undefined) return undefined;
  const values = numbers.split('-').map(Number);
  const facts = Object.fromEntries(FACTS.map((fact, at) => [fact, values[at]])) as Facts;
  const stream = { kind, account, reader, name: name.replace('/', '') } as StreamName;
  const isValid = itemName(stream, facts) === rest;
  return isValid ? { pool, stream, facts, order: facts.order } : undefined;
}

/** Formats an error without object names, because they contain pool and account ids, which do not belong in the log. */
export function withoutNames(error: unknown): string {
  return String(error).replace(/[\da-f]{64}[^\s']*/g, '...');
}
