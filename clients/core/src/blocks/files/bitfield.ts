// Records which blocks of a file are stored, with one bit per block. The first block is the highest bit of the first
// byte.

import type { Bytes } from '@rockpool/protocol';

export class Bitfield {
  readonly length: number;
  #bits: Bytes | undefined;
  #count = 0;

  constructor(length: number, bits?: Bytes) {
    this.length = length;
    if (bits !== undefined) this.merge(0, bits);
  }

  /** The bytes are allocated on first use, so that a member cannot exhaust memory by offering fake huge files. */
  get bits(): Bytes {
    this.#bits ??= new Uint8Array(Math.ceil(this.length / 8));
    return this.#bits;
  }

  get count(): number {
    return this.#count;
  }

  get full(): boolean {
    return this.#count === this.length;
  }

  /** Returns the number of set bits before the first clear bit. */
  get leadingCount(): number {
    let count = 0;
    while (this.#bits?.[count >> 3] === 255) count += 8;
    while (this.has(count)) count++;
    return count;
  }

  has(index: number): boolean {
    return (((this.#bits?.[index >> 3] ?? 0) >> (7 - (index & 7))) & 1) === 1;
  }

  /** Returns false if the bit was set already or is out of range. */
  set(index: number): boolean {
    if (index < 0 || index >= this.length || this.has(index)) return false;
    this.bits[index >> 3] = (this.bits[index >> 3] ?? 0) | (128 >> (index & 7));
    this.#count++;
    return true;
  }

  clear(index: number): void {
    if (!this.has(index)) return;
    this.bits[index >> 3] = (this.bits[index >> 3] ?? 0) & ~(128 >> (index & 7));
    this.#count--;
  }

  fill(): void {
    this.bits.fill(255);
    const unused = this.bits.length * 8 - this.length;
    if (unused > 0) this.bits[this.bits.length - 1] = 255 << unused;
    this.#count = this.length;
  }

  /** Sets all bits that are set in `page`, whose first bit stands for block `from`. */
  merge(from: number, page: Bytes): void {
    const end = Math.min(this.length, from + page.length * 8);
    for (let index = from; index < end; index++) {
      const at = index - from;
      const stored = (((page[at >> 3] ?? 0) >> (7 - (at & 7))) & 1) === 1;
      if (stored) this.set(index);
    }
  }
}
