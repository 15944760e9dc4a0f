// Converts a paper key's secret, 16 random bytes, to and from seven groups of four characters, and derives the private
// key. This file is separate from paper-key.ts so that pages load it only when somebody uses a paper key.

import { hkdf } from '@noble/hashes/hkdf.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { type Bytes, fromHex, toHex, utf8 } from '../encoding/bytes.ts';
import { accept, type Result, refuse } from '../encoding/result.ts';

export const PAPER_SECRET_BYTES = 16;

/** The order of the P-256 group. */
const ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;
/** The alphabet is Crockford's base32, which omits I, L, O and U. */
const LETTERS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const TEXT_CHARS = 28;
const GROUP_CHARS = 4;
const CHECKSUM_BITS = 12n;

/**
 * Derives the private key (32 bytes, big-endian): 48 bytes of HKDF-SHA-256 (RFC 5869) without salt, reduced mod (n -
 * 1), plus 1.
 */
export function paperPrivateKey(secret: Bytes): Bytes {
  const wide = hkdf(sha256, secret, undefined, utf8('rockpool/paper/v1'), 48);
  const scalar = (BigInt(`0x${toHex(wide)}`) % (ORDER - 1n)) + 1n;
  return bytesOfInteger(scalar, 32);
}

/**
 * Returns the text that people write down, `XXXX-XXXX-XXXX-XXXX-XXXX-XXXX-XXXX`, which encodes the secret and a 12-bit
 * checksum.
 */
export function paperText(secret: Bytes): string {
  let value = (BigInt(`0x${toHex(secret)}`) << CHECKSUM_BITS) | checksumOf(secret);
  let text = '';
  for (let at = 0; at < TEXT_CHARS; at++) {
    text = (LETTERS[Number(value & 31n)] ?? '') + text;
    value >>= 5n;
  }
  return (text.match(new RegExp(`.{${GROUP_CHARS}}`, 'g')) ?? []).join('-');
}

/**
 * Parses a typed paper key. Accepts upper and lower case, any blanks and punctuation, O for 0, and I or L for 1. Never
 * throws.
 */
export function readPaperText(typed: string): Result<Bytes> {
  const text = typed
    .slice(0, 4 * TEXT_CHARS)
    .normalize('NFKC')
    .toUpperCase()
    .replace(/[^\p{L}\p{N}]|\p{Default_Ignorable_Code_Point}/gu, '')
    .replace(/O/g, '0')
    .replace(/[IL]/g, '1');
  const chars = [...text];
  const wrong = chars.find((char) => !LETTERS.includes(char));
  if (wrong !== undefined) return refuse('PROTOCOL_MALFORMED', `a paper key has no ${wrong}`);
  if (chars.length !== TEXT_CHARS) {
    const count = `${chars.length} of ${TEXT_CHARS}`;
    return refuse('PROTOCOL_MALFORMED', `there are ${count} letters and digits`);
  }
  const value = chars.reduce((sum, char) => (sum << 5n) | BigInt(LETTERS.indexOf(char)), 0n);
  const secret = bytesOfInteger(value >> CHECKSUM_BITS, PAPER_SECRET_BYTES);
  return (value & ((1n << CHECKSUM_BITS) - 1n)) === checksumOf(secret)
    ? accept(secret)
    : refuse('PROTOCOL_MALFORMED', 'a letter or digit is wrong, or two are swapped');
}

/**
 * Computes an inverted CRC-12 (x^12 + x^11 + x^3 + x^2 + x + 1), which detects any single wrong character and any swap
 * of two adjacent characters.
 */
function checksumOf(secret: Bytes): bigint {
  let rest = 0;
  const bits = BigInt(`0x${toHex(secret)}`);
  for (let at = 8 * PAPER_SECRET_BYTES - 1; at >= 0; at--) {
    const isOdd = ((rest >> 11) ^ Number((bits >> BigInt(at)) & 1n)) === 1;
    rest = ((rest << 1) & 0xfff) ^ (isOdd ? 0x80f : 0);
  }
  return BigInt(rest ^ 0xfff);
}

function bytesOfInteger(value: bigint, length: number): Bytes {
  const bytes = fromHex(value.toString(16).padStart(2 * length, '0'));
  if (bytes === undefined) throw new Error('not hex');
  return bytes;
}
