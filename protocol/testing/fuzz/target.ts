// What a fuzzed parser, the thread that runs it and the test that watches it agree on.

import type { Material } from './mutate.ts';

/** A module exports this as `target`, and the `fuzz.test.ts` of its workspace names that module. */
export interface FuzzTarget extends Material {
  /** How many inputs `npm test` tries. */
  readonly shortRuns: number;
  /**
   * Adds the checksums, lengths and signatures that a sender could add, and gives the input to the parser and to what uses
   * its result. False is a refusal in the parser's own way. Anything that is thrown is a fault.
   */
  accepts(input: Uint8Array<ArrayBuffer>): boolean | Promise<boolean>;
}

export interface Job {
  readonly module: string;
  /** The first and the last seed. Without it, the target's short run is made `scale` times as long. */
  readonly seeds: readonly [number, number] | undefined;
  readonly scale: number;
  /** The seed and the length of the current input, and then its bytes. They outlast a thread that is ended. */
  readonly current: SharedArrayBuffer;
}

export const HEADER_BYTES = 8;

export interface Summary {
  readonly accepted: number;
  readonly refused: number;
  /** The processor time of the input that took most. */
  readonly slowest: { readonly seed: number; readonly ms: number };
}
