// Generates and parses pairing codes, which a new device shows and a person types. A code has eight characters of
// Crockford's base 32, which omits I, L, O and U because people read them as 1, 1, 0 and V. The first character
// identifies the node that the device is connected to; the other seven are random (35 bits). A user may try five codes
// at most.

import type { Bytes } from '../encoding/bytes.ts';
import { PAIRING_CODE_CHARS } from '../limits.ts';

const ALPHABET = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const CHARACTER_ALIASES: Readonly<Record<string, string>> = { I: '1', L: '1', O: '0' };
/** Matches the characters that people type between the two groups of a code. */
const SEPARATORS = /[\s\-\u2010-\u2015._]/g;
const GROUP = PAIRING_CODE_CHARS / 2;

/** Returns the character with which all pairing codes of this node begin. Two nodes may have the same character. */
export function codeCharOfNode(nodeId: Bytes): string {
  return characterOf(nodeId[0] ?? 0);
}

/** Builds a code from the node's character and one random byte for each further character. Five bits of each byte are used. */
export function pairingCode(nodeId: Bytes, random: Bytes): string {
  return (
    codeCharOfNode(nodeId) +
    [...random.subarray(0, PAIRING_CODE_CHARS - 1)].map(characterOf).join('')
  );
}

/** Formats a code for display, such as `K7QM-3XPA`. */
export function formatPairingCode(code: string): string {
  return `${code.slice(0, GROUP)}-${code.slice(GROUP)}`;
}

/** Normalises a code that a person typed. Returns undefined if the text is not a valid code. */
export function readPairingCode(typed: string): string | undefined {
  const characters = typed.replace(SEPARATORS, '').toUpperCase().split('');
  const code = characters.map((character) => CHARACTER_ALIASES[character] ?? character).join('');
  const fits = code.length === PAIRING_CODE_CHARS && [...code].every((c) => ALPHABET.includes(c));
  return fits ? code : undefined;
}

function characterOf(byte: number): string {
  return ALPHABET.charAt(byte & 31);
}
