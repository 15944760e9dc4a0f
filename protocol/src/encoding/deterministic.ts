// Checks that bytes are one CBOR item in deterministic form (RFC 8949 section 4.2.1). It reads only the items' heads and
// allocates nothing, and it limits the nesting, so that a few bytes of nested arrays cannot exhaust the decoder's stack.

import type { Bytes } from './bytes.ts';
import { MAJOR } from './outline.ts';

const UTF8 = new TextDecoder('utf-8', { fatal: true });
const BYTE_ORDER_MARK = [0xef, 0xbb, 0xbf];

/**
 * Allows safe unsigned integers, bytes, text, and arrays and maps (with text keys) that are nested at most `depthMax`
 * deep.
 */
export function isDeterministic(bytes: Bytes, depthMax: number): boolean {
  return itemEnd(bytes, 0, depthMax) === bytes.length;
}

/** Returns the end offset of the item that begins at `at`, or undefined if the item is truncated or not deterministic. */
export function itemEnd(bytes: Bytes, at: number, depth: number): number | undefined {
  const major = (bytes[at] ?? 0xff) >> 5;
  const info = (bytes[at] ?? 0xff) & 31;
  const extra = info < 24 ? 0 : 1 << (info - 24);
  if (info > 27 || at + 1 + extra > bytes.length) return undefined;
  let argument = info < 24 ? info : 0;
  for (let i = 1; i <= extra; i++) argument = argument * 256 + (bytes[at + i] ?? 0);
  // The number would fit into fewer bytes, so this is not the deterministic form.
  if (extra > 0 && argument < (extra === 1 ? 24 : 2 ** (4 * extra))) return undefined;
  const start = at + 1 + extra;
  const end = start + argument;
  if (major === MAJOR.integer) return Number.isSafeInteger(argument) ? start : undefined;
  if (major === MAJOR.bytes) return end <= bytes.length ? end : undefined;
  if (major === MAJOR.text)
    return end <= bytes.length && isText(bytes, start, end) ? end : undefined;
  if (argument > 0 && depth === 0) return undefined;
  if (major === MAJOR.array) return arrayEnd(bytes, start, argument, depth - 1);
  return major === MAJOR.map ? mapEnd(bytes, start, argument, depth - 1) : undefined;
}

function arrayEnd(bytes: Bytes, start: number, items: number, depth: number): number | undefined {
  let at: number | undefined = start;
  for (let i = 0; i < items && at !== undefined; i++) at = itemEnd(bytes, at, depth);
  return at;
}

function mapEnd(bytes: Bytes, start: number, fields: number, depth: number): number | undefined {
  let key = start;
  let keyEnd = start;
  let at: number | undefined = start;
  for (let i = 0; i < fields && at !== undefined; i++) {
    const end = (bytes[at] ?? 0xff) >> 5 === MAJOR.text ? itemEnd(bytes, at, 0) : undefined;
    if (end === undefined || (i > 0 && !isBelow(bytes, key, keyEnd, at))) return undefined;
    key = at;
    keyEnd = end;
    at = itemEnd(bytes, end, depth);
  }
  return at;
}

/** Compares two encoded keys bytewise. Neither key is a prefix of the other, since every key begins with its length. */
function isBelow(bytes: Bytes, a: number, aEnd: number, b: number): boolean {
  for (let i = 0; a + i < aEnd; i++) {
    const difference = (bytes[a + i] ?? 0) - (bytes[b + i] ?? 0);
    if (difference !== 0) return difference < 0;
  }
  return false;
}

function isText(bytes: Bytes, start: number, end: number): boolean {
  let at = start;
  while (at < end && (bytes[at] ?? 0) < 0x80) at++;
  if (at === end) return true;
  // Decoders drop a byte order mark at the beginning, so the decoded text would differ from the encoded one.
  if (BYTE_ORDER_MARK.every((byte, i) => bytes[start + i] === byte)) return false;
  try {
    UTF8.decode(bytes.subarray(start, end));
    return true;
  } catch {
    return false;
  }
}
