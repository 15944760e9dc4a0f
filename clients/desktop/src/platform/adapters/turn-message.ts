// Encodes and decodes the TURN messages (RFC 8656) that are needed to test a relay over IPv4. The messages have the
// format of STUN (RFC 8489).

import { createHmac, randomBytes } from 'node:crypto';

export const ALLOCATE = 0x0003;
export const REFRESH = 0x0004;
export const CREATE_PERMISSION = 0x0008;
/** A Data indication carries data that arrived at the relayed address. */
export const DATA_INDICATION = 0x0017;
const SUCCESS = 0x0100;
const ERROR = 0x0110;

const ATTRIBUTES = {
  username: 0x0006,
  integrity: 0x0008,
  lifetime: 0x000d,
  peer: 0x0012,
  data: 0x0013,
  realm: 0x0014,
  nonce: 0x0015,
  relayed: 0x0016,
  transport: 0x0019,
  mapped: 0x0020,
} as const;

export type Attributes = { readonly [Name in keyof typeof ATTRIBUTES]?: Buffer | undefined };

export interface TurnMessage {
  readonly type: number;
  /** `none` means that the message is not a response. */
  readonly outcome: 'success' | 'error' | 'none';
  /** The transaction id is random, and is the same in a request and its response. */
  readonly transaction: Buffer;
  readonly attributes: Attributes;
}

const COOKIE = Buffer.from('2112a442', 'hex');
const TRANSACTION_BYTES = 12;
const HEADER_BYTES = 20;
const INTEGRITY_BYTES = 20;

/** Adds MESSAGE-INTEGRITY if a key is given. */
export function encodeRequest(type: number, attributes: Attributes, key?: Buffer): Buffer {
  const body = Buffer.concat(
    Object.entries(ATTRIBUTES).flatMap(([name, number]) => {
      const value = attributes[name as keyof Attributes];
      return value === undefined ? [] : [encodeAttribute(number, value)];
    }),
  );
  const header = Buffer.alloc(4);
  header.writeUInt16BE(type, 0);
  header.writeUInt16BE(body.length + (key === undefined ? 0 : 4 + INTEGRITY_BYTES), 2);
  const message = Buffer.concat([header, COOKIE, randomBytes(TRANSACTION_BYTES), body]);
  if (key === undefined) return message;
  const integrity = createHmac('sha1', key).update(message).digest();
  return Buffer.concat([message, encodeAttribute(ATTRIBUTES.integrity, integrity)]);
}

function encodeAttribute(type: number, value: Buffer): Buffer {
  const bytes = Buffer.alloc(4 + paddedLength(value.length));
  bytes.writeUInt16BE(type, 0);
  bytes.writeUInt16BE(value.length, 2);
  value.copy(bytes, 4);
  return bytes;
}

/** Returns undefined if the datagram is not a STUN message. Never throws. */
export function decodeMessage(bytes: Buffer): TurnMessage | undefined {
  if (bytes.length < HEADER_BYTES || !bytes.subarray(4, 8).equals(COOKIE)) return undefined;
  const attributes = new Map<number, Buffer>();
  for (let at = HEADER_BYTES; at < bytes.length; ) {
    if (at + 4 > bytes.length) return undefined;
    const [type, length] = [bytes.readUInt16BE(at), bytes.readUInt16BE(at + 2)];
    if (at + 4 + length > bytes.length) return undefined;
    attributes.set(type, bytes.subarray(at + 4, at + 4 + length));
    at += 4 + paddedLength(length);
  }
  const type = bytes.readUInt16BE(0);
  const outcome = type & ERROR;
  return {
    type,
    outcome: outcome === SUCCESS ? 'success' : outcome === ERROR ? 'error' : 'none',
    transaction: bytes.subarray(8, HEADER_BYTES),
    attributes: Object.fromEntries(
      Object.entries(ATTRIBUTES).map(([name, number]) => [name, attributes.get(number)]),
    ),
  };
}

function paddedLength(length: number): number {
  return Math.ceil(length / 4) * 4;
}

/**
 * Decodes an IPv4 address and port. Both are XORed in a message, because some routers rewrite any address that they
 * find in a datagram.
 */
export function readAddress(
  value: Buffer | undefined,
): { readonly address: string; readonly port: number } | undefined {
  if (value?.length !== 8 || value[1] !== 1) return undefined;
  const port = value.readUInt16BE(2) ^ COOKIE.readUInt16BE(0);
  return {
    address: value
      .subarray(4)
      .map((byte, at) => byte ^ (COOKIE[at] ?? 0))
      .join('.'),
    port,
  };
}
