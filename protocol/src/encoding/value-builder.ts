// [ENC-3] Builds a value from deterministic CBOR, as far as the schema's outline allows. A one-byte item can take two
// hundred bytes in memory, so limiting the size of a message is not enough. CBOR libraries build the whole value before
// anybody can check it.

import type { Bytes } from './bytes.ts';
import { itemEnd } from './deterministic.ts';
import { ANYTHING, MAJOR, NOTHING, type Outline } from './outline.ts';

/**
 * The builder builds up to this many items that the outline does not allow, so that a schema can report what is wrong
 * or newer. The number is higher than the number of items in any statement.
 */
export const SURPLUS_ITEMS_MAX = 4096;
/** A loop decodes ASCII up to this length faster than a TextDecoder. */
const SHORT_TEXT_BYTES_MAX = 12;
const UTF8 = new TextDecoder();

export class ValueBuilder {
  readonly #bytes: Bytes;
  #at = 0;
  #surplus = 0;
  #remainingContainers: number;

  /** The bytes must have passed `isDeterministic`. */
  constructor(bytes: Bytes, containersMax = Infinity) {
    this.#remainingContainers = containersMax;
    // A Buffer is wrapped in a plain Uint8Array, because a Buffer's `slice` does not copy. A plain array is used
    // directly, because reading its `buffer` would move a short array off the heap.
    const isPlain = bytes.constructor === Uint8Array;
    this.#bytes = isPlain ? bytes : new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /**
   * Returns true if the builder omitted items. An omitted unknown field is missing from the value; any other omitted
   * item becomes null, which no schema with an outline allows.
   */
  get isCut(): boolean {
    return this.#surplus > SURPLUS_ITEMS_MAX;
  }

  /** Returns true if the builder stopped at the limit on arrays and maps. The built value is then unusable. */
  get isTooLarge(): boolean {
    return this.#remainingContainers < 0;
  }

  build(outline: Outline): unknown {
    const start = this.#at;
    const major = (this.#bytes[start] ?? 0) >> 5;
    const argument = this.#argument();
    const isTooLong = major === MAJOR.array && argument > (outline.lengthMax ?? Infinity);
    const fits = (outline.majors & (1 << major)) !== 0 && !isTooLong;
    if (major >= MAJOR.array) this.#remainingContainers--;
    if (
      this.isTooLarge ||
      (!fits && !this.#hasSpaceFor(major === MAJOR.array ? argument + 1 : 1))
    ) {
      this.#skip(start);
      return null;
    }
    if (major === MAJOR.integer) return argument;
    if (major === MAJOR.text) return this.#text(argument);
    if (major === MAJOR.map) return this.#map(argument, fits ? outline : NOTHING);
    if (major === MAJOR.array) {
      const item = fits ? (outline.item ?? ANYTHING) : NOTHING;
      const items = new Array<unknown>(argument);
      for (let i = 0; i < argument; i++) items[i] = this.build(item);
      return items;
    }
    this.#at += argument;
    return this.#bytes.slice(this.#at - argument, this.#at);
  }

  #map(count: number, outline: Outline): object {
    const map: Record<string, unknown> = {};
    for (let i = 0; i < count; i++) {
      const name = this.#name(this.#argument(), outline);
      const field = outline === ANYTHING ? ANYTHING : outline.fields?.get(name);
      if (field === undefined && !this.#hasSpaceFor(1)) {
        this.#skip(this.#at);
        continue;
      }
      const value = this.build(field ?? NOTHING);
      // Assigning to `__proto__` would change the object's prototype.
      if (name === '__proto__') {
        const ordinary = { configurable: true, enumerable: true, writable: true };
        Object.defineProperty(map, name, { value, ...ordinary });
      } else map[name] = value;
    }
    return map;
  }

  #hasSpaceFor(items: number): boolean {
    this.#surplus += items;
    return !this.isCut;
  }

  #skip(start: number): void {
    this.#at = itemEnd(this.#bytes, start, Infinity) ?? this.#bytes.length;
  }

  #argument(): number {
    const info = (this.#bytes[this.#at++] ?? 0) & 31;
    if (info < 24) return info;
    let argument = 0;
    for (let remaining = 1 << (info - 24); remaining > 0; remaining--)
      argument = argument * 256 + (this.#bytes[this.#at++] ?? 0);
    return argument;
  }

  /**
   * Reuses the outline's string for a known field name, because a new string must be built, hashed and interned before
   * it can name a property.
   */
  #name(length: number, { fields }: Outline): string {
    if (fields === undefined) return this.#text(length);
    for (const name of fields.keys()) {
      if (name.length !== length || !this.#isAtAscii(name)) continue;
      this.#at += length;
      return name;
    }
    return this.#text(length);
  }

  #isAtAscii(text: string): boolean {
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i);
      if (code >= 0x80 || code !== this.#bytes[this.#at + i]) return false;
    }
    return true;
  }

  #text(length: number): string {
    const [start, end] = [this.#at, this.#at + length];
    this.#at = end;
    let text = '';
    for (let at = start; at < end; at++) {
      const byte = this.#bytes[at] ?? 0;
      if (byte >= 0x80 || length > SHORT_TEXT_BYTES_MAX)
        return UTF8.decode(this.#bytes.subarray(start, end));
      text += String.fromCharCode(byte);
    }
    return text;
  }
}
