import type { Bytes } from '@rockpool/protocol';
import { seeded } from '../seeded.ts';

/** Random choices that a seed decides. */
export class Dice {
  readonly #next: () => number;

  constructor(seed: number) {
    this.#next = seeded(seed);
  }

  /** Dice of their own for one part, whose use does not change what the other parts draw. */
  split(): Dice {
    return new Dice(this.between(0, 2 ** 31));
  }

  /** A whole number; both limits are included. */
  between(low: number, high: number): number {
    return low + Math.floor(this.#next() * (high - low + 1));
  }

  chance(probability: number): boolean {
    return this.#next() < probability;
  }

  pick<T>(choices: readonly T[]): T {
    const choice = choices[this.between(0, choices.length - 1)];
    if (choice === undefined) throw new Error('there is nothing to choose from');
    return choice;
  }

  bytes(length: number): Bytes {
    const bytes = new Uint8Array(length);
    for (let at = 0; at < length; at++) bytes[at] = this.#next() * 256;
    return bytes;
  }
}
