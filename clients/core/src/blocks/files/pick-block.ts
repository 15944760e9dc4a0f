// Chooses the next block to request from a source: the rarest missing one, or, near the end of a download,
// one that was already requested from another source.

import { PICK_SCAN_BLOCKS_MAX } from '../limits.ts';
import type { Bitfield } from './bitfield.ts';

export interface PickState {
  readonly stored: Bitfield;
  /** Number of open requests per block; blocks without one have no entry. */
  readonly inFlight: ReadonlyMap<number, number>;
  /** Number of connected sources that have the block. */
  sourcesOf(block: number): number;
  /** Number of sources that have all blocks. */
  readonly fullSources: number;
  /** Where the search starts. Devices start at different blocks, so that they can exchange them. */
  readonly start: number;
}

/** Near the end, a block is requested from at most this many sources at once. */
const ENDGAME_COPIES_MAX = 2;

/** The block to request; undefined if this source has nothing useful. */
export function pickBlock(
  state: PickState,
  source: Bitfield,
  asked: (block: number) => boolean,
): number | undefined {
  return findBlock(state, source, 0, asked);
}

/** For when every missing block is requested: picks one that is requested only once, in case its source is slow. */
export function pickEndgame(
  state: PickState,
  source: Bitfield,
  asked: (block: number) => boolean,
): number | undefined {
  return findBlock(state, source, ENDGAME_COPIES_MAX - 1, asked);
}

function findBlock(
  state: PickState,
  source: Bitfield,
  copiesMax: number,
  asked: (block: number) => boolean,
): number | undefined {
  const { stored, inFlight, start } = state;
  const count = stored.length;
  let best: number | undefined;
  let bestScore = Number.POSITIVE_INFINITY;
  let seen = 0;
  for (let step = 0; step < count && seen < PICK_SCAN_BLOCKS_MAX; step++) {
    const block = (start + step) % count;
    // Skip eight blocks at once if the source has none of the missing ones: large files have millions of
    // blocks.
    if (block % 8 === 0 && !hasMissing(stored, source, block / 8)) {
      step += Math.min(7, count - 1 - block);
      continue;
    }
    const copies = inFlight.get(block) ?? 0;
    if (copies > copiesMax || stored.has(block) || !source.has(block) || asked(block)) continue;
    seen++;
    const score = state.sourcesOf(block) + copies * 65_536;
    if (score < bestScore) {
      best = block;
      bestScore = score;
      // Stop at the best possible score: no other source, or only complete ones, have this block.
      if (score <= Math.max(1, state.fullSources)) break;
    }
  }
  return best;
}

/** Whether a source has any block that is missing here. */
export function hasMissingBlock(stored: Bitfield, source: Bitfield): boolean {
  return source.bits.some((_, byte) => hasMissing(stored, source, byte));
}

function hasMissing(stored: Bitfield, source: Bitfield, byte: number): boolean {
  return ((source.bits[byte] ?? 0) & ~(stored.bits[byte] ?? 0)) !== 0;
}
