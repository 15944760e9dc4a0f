// Reads and writes the three forms of a signal: from a client, between nodes, and to a client. The general CBOR codec
// would take a quarter of the time spent on a signal. Deterministic CBOR fixes the order of fields, so this codec
// compares fixed bytes, and copies the body only once.

import {
  type Bytes,
  type ClientFrame,
  encodeCbor,
  type Ref,
  SIGNAL_BODY_BYTES_MAX,
  SLOTS,
} from '@rockpool/protocol';
import { NODE_MESSAGE_BYTES_MAX, type SignalMessage } from './node-messages.ts';

export type SignalFrame = Extract<ClientFrame, { type: 'signal' }>;

const ID_BYTES = 32;
/** Each value is the first byte of a CBOR item of that major type, without its argument (RFC 8949 section 3). */
const MAJOR = { uint: 0x00, bytes: 0x40, array: 0x80, map: 0xa0 } as const;
/** All fields except the body together take fewer bytes than this. */
const FIELDS_BYTES_MAX = 200;

const items = (...values: readonly (string | number)[]) =>
  values.flatMap((value) => [...encodeCbor(value)]);
const FROM_CLIENT = [MAJOR.map + 5, ...items('re')];
const BETWEEN_NODES = [MAJOR.map + 7, ...items('v', 1, 'to')];
const TO_CLIENT = [MAJOR.map + 5, ...items('body')];
const TO = items('to');
const BODY = items('body');
const FROM = items('from');
const POOL = [...items('pool'), MAJOR.array + 2];
const TYPE = items('type', 'signal');
const USER = [...TYPE, ...items('user'), MAJOR.array + 2];

/** Returns undefined for anything but a valid signal with exactly the known fields. The result shares the memory of `bytes`. */
export function readClientSignal(bytes: Bytes): SignalFrame | undefined {
  const reader = new Reader(bytes).skip(FROM_CLIENT);
  const re = reader.argument(MAJOR.uint, 2 ** 32 - 1);
  const to = reader.skip(TO).id();
  const body = reader.skip(BODY).bytes(1, SIGNAL_BODY_BYTES_MAX);
  const pool = reader.skip(POOL).ref();
  return reader.skip(TYPE).isComplete ? { type: 'signal', re, pool, to, body } : undefined;
}

/** Works like readClientSignal, for one or more concatenated signals from a node. */
export function readNodeSignals(bytes: Bytes): readonly SignalMessage[] | undefined {
  if (bytes.length > NODE_MESSAGE_BYTES_MAX) return undefined;
  const reader = new Reader(bytes);
  const signals: SignalMessage[] = [];
  do {
    const to = reader.skip(BETWEEN_NODES).id();
    const body = reader.skip(BODY).bytes(1, SIGNAL_BODY_BYTES_MAX);
    const from = reader.skip(FROM).id();
    const pool = reader.skip(POOL).ref();
    const user = reader.skip(USER).ref();
    signals.push({ v: 1, type: 'signal', pool, user, from, to, body });
  } while (reader.hasMore);
  return reader.isComplete ? signals : undefined;
}

export function writeSignal(signal: SignalMessage, receiver: 'client' | 'node'): Bytes {
  const { pool, user, from, to, body } = signal;
  const writer = new Writer(body.length + FIELDS_BYTES_MAX);
  if (receiver === 'client') writer.put(TO_CLIENT);
  else writer.put(BETWEEN_NODES).bytes(to).put(BODY);
  return writer.bytes(body).put(FROM).bytes(from).put(POOL).ref(pool).put(USER).ref(user).written;
}

/** Returns how many bytes the shortest form of a CBOR argument below 2^32 takes after the item's first byte. */
function argumentBytes(value: number): number {
  if (value < 24) return 0;
  if (value < 0x100) return 1;
  return value < 0x1_0000 ? 2 : 4;
}

function firstByte(major: number, value: number): number {
  return major + (value < 24 ? value : 24 + (argumentBytes(value) >> 1));
}

/** The values that a Reader returns are valid only if `isComplete` is true at the end. */
class Reader {
  readonly #bytes: Bytes;
  #at = 0;
  #isValid = true;

  constructor(bytes: Bytes) {
    this.#bytes = bytes;
  }

  get isComplete(): boolean {
    return this.#isValid && this.#at === this.#bytes.length;
  }

  get hasMore(): boolean {
    return this.#isValid && this.#at < this.#bytes.length;
  }

  skip(expected: readonly number[]): this {
    for (const byte of expected) this.#isValid &&= this.#bytes[this.#at++] === byte;
    return this;
  }

  argument(major: number, max: number): number {
    const first = this.#bytes[this.#at++] ?? 0;
    const info = first & 31;
    let value = info < 24 ? info : 0;
    for (
      let remaining = info < 24 ? 0 : 1 << (info - 24);
      remaining > 0 && this.#isValid;
      remaining--
    )
      value = value * 256 + (this.#bytes[this.#at++] ?? 0);
    this.#isValid &&= value <= max && first === firstByte(major, value);
    return value;
  }

  bytes(min: number, max: number): Bytes {
    const all = this.#bytes;
    const length = this.argument(MAJOR.bytes, max);
    this.#isValid &&= length >= min && this.#at + length <= all.length;
    if (!this.#isValid) return all;
    this.#at += length;
    return new Uint8Array(all.buffer, all.byteOffset + this.#at - length, length);
  }

  id(): Bytes {
    return this.bytes(ID_BYTES, ID_BYTES);
  }

  ref(): Ref {
    return [this.argument(MAJOR.uint, SLOTS - 1), this.id()];
  }
}

class Writer {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytesMax: number) {
    this.#bytes = Buffer.allocUnsafe(bytesMax);
  }

  get written(): Bytes {
    return this.#bytes.subarray(0, this.#at);
  }

  put(fixed: readonly number[]): this {
    for (const byte of fixed) this.#bytes[this.#at++] = byte;
    return this;
  }

  bytes(value: Bytes): this {
    this.#argument(MAJOR.bytes, value.length);
    this.#bytes.set(value, this.#at);
    this.#at += value.length;
    return this;
  }

  ref(ref: Ref): this {
    this.#argument(MAJOR.uint, ref[0]);
    return this.bytes(ref[1]);
  }

  #argument(major: number, value: number): void {
    this.#bytes[this.#at++] = firstByte(major, value);
    for (let remaining = argumentBytes(value); remaining > 0; remaining--)
      this.#bytes[this.#at++] = value >>> (8 * (remaining - 1));
  }
}
