// Makes an input from valid samples. A seed decides all of it.

import { decode, encode } from 'cborg';

type Bytes = Uint8Array<ArrayBuffer>;

export interface Material {
  readonly samples: readonly Uint8Array[];
  /** Pieces that mean something to the parser. */
  readonly words?: readonly string[];
  /** The samples are CBOR, and most changes are made to their values, so that the lengths in them stay right. */
  readonly isCbor?: boolean;
  /** The most that can reach the parser. */
  readonly bytesMax: number;
}

const CHANGES_MAX = 4;
const NUMBERS = [
  0,
  1,
  2,
  7,
  8,
  127,
  128,
  255,
  256,
  2 ** 15,
  2 ** 16 - 1,
  2 ** 31 - 1,
  2 ** 31,
  2 ** 32 - 1,
];
const ODD_VALUES = [
  ...[
    -1,
    0.5,
    1e-320,
    2 ** 40,
    2 ** 48,
    Number.MAX_SAFE_INTEGER,
    Number.NaN,
    Number.POSITIVE_INFINITY,
  ],
  ...[
    null,
    true,
    '',
    '..',
    '/',
    '\0',
    '__proto__',
    'constructor',
    '\u202e',
    '🐚',
    [],
    {},
    new Uint8Array(0),
  ],
];

export function inputOf(material: Material, seed: number): Bytes {
  const mutator = new Mutator(material, seed);
  let input: Uint8Array = mutator.pick(material.samples);
  const isByValue = material.isCbor && mutator.below(4) > 0;
  for (let changes = 1 + mutator.below(1 + mutator.below(CHANGES_MAX)); changes > 0; changes--) {
    input = isByValue ? encode(mutator.value(decode(input))) : mutator.bytes(input);
    if (input.length > material.bytesMax) break;
  }
  return new Uint8Array(input.subarray(0, material.bytesMax));
}

class Mutator {
  readonly #material: Material;
  #state: number;

  constructor(material: Material, seed: number) {
    this.#material = material;
    this.#state = seed;
  }

  /** SplitMix32, for which neighbouring seeds give unrelated numbers. */
  below(end: number): number {
    this.#state = (this.#state + 0x9e3779b9) | 0;
    let mixed = Math.imul(this.#state ^ (this.#state >>> 16), 0x21f0aaad);
    mixed = Math.imul(mixed ^ (mixed >>> 15), 0x735a2d97);
    return Math.floor((((mixed ^ (mixed >>> 15)) >>> 0) / 2 ** 32) * end);
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.below(choices.length)] as T;
  }

  bytes(input: Uint8Array): Buffer {
    const at = this.below(input.length + 1);
    const length = 1 + this.below(this.pick([2, 8, 64]));
    const put = (piece: Uint8Array, replaced = 0) =>
      Buffer.concat([input.subarray(0, at), piece, input.subarray(at + replaced)]);
    const over = (piece: Uint8Array) => put(piece, piece.length);
    const other = this.pick(this.#material.samples);
    const word = () => Buffer.from(this.pick(this.#material.words ?? ['\0']));
    return this.pick([
      () => over(Uint8Array.of((input[at] ?? 0) ^ (1 << this.below(8)))),
      () => over(Uint8Array.of(this.below(256))),
      () => over(this.#number(this.pick(NUMBERS))),
      // A pointer to somewhere in the input, which may lead in a circle.
      () => over(this.#number(this.below(input.length))),
      () => over(other.subarray(this.below(other.length)).subarray(0, length)),
      () => put(other.subarray(this.below(other.length))),
      () => put(new Uint8Array(0), this.pick([length, input.length])),
      () => put(word()),
      () => put(this.#repeated(input.subarray(at, at + length))),
      () => put(this.#repeated(Buffer.concat([word(), word(), word()].slice(this.below(3))))),
    ])();
  }

  /** Changes one value somewhere within. */
  value(value: unknown): unknown {
    const isInner = typeof value === 'object' && value !== null && !(value instanceof Uint8Array);
    if (this.below(isInner ? 24 : 4) === 0) return this.pick(ODD_VALUES);
    if (typeof value === 'number')
      return this.pick([value + 1, value - 1, -value, this.pick(NUMBERS)]);
    if (typeof value === 'string') return this.bytes(Buffer.from(value)).toString();
    if (value instanceof Uint8Array) return this.bytes(value);
    if (!isInner) return !value;
    const entries = Object.entries(value);
    const at = this.below(entries.length);
    const [key, inner] = entries[at] ?? ['0', 0];
    const how = this.below(12);
    if (how === 0) entries.splice(at, 1);
    else if (how === 1) entries.splice(at, 1, [String(this.value(key)), inner]);
    else if (how === 2) {
      const copies = Math.min(this.#count(encode(inner).length), 4096);
      entries.splice(this.below(entries.length), 0, ...Array(copies).fill([key, inner]));
    } else entries[at] = [key, this.value(inner)];
    return Array.isArray(value) ? entries.map(([, it]) => it) : Object.fromEntries(entries);
  }

  #number(value: number): Buffer {
    const bytes = Buffer.alloc(4);
    bytes.writeUInt32BE(value);
    const narrow = bytes.subarray(this.pick([0, 2, 3]));
    return this.below(2) === 0 ? narrow : narrow.reverse();
  }

  /** Long repetitions show work that grows faster than the input. */
  #repeated(piece: Uint8Array): Uint8Array {
    return piece.length === 0
      ? piece
      : Buffer.alloc(piece.length * this.#count(piece.length), piece);
  }

  #count(pieceBytes: number): number {
    const most = Math.floor(this.#material.bytesMax / pieceBytes);
    return 1 + this.below(Math.min(most, this.pick([2, 2, 16, 300, most])));
  }
}

/** For a target whose samples are values. Unlike the protocol's CBOR, they may contain anything. */
export function sampleOf(value: unknown): Uint8Array {
  return encode(value);
}

/** Undefined if the input is no value any more. */
export function valueIn(input: Uint8Array): unknown {
  try {
    return decode(input);
  } catch {
    return undefined;
  }
}
