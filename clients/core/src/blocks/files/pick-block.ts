// Chooses the next block to request from a source: the rarest missing block or, near the end of a download, a block
// that was already requested from another source.

import { PICK_SCAN_BLOCKS_MAX } from '../limits.ts';
import type { Bitfield } from './bitfield.ts';

export interface PickState {
  readonly stored: Bitfield;
  /** Maps each block to its number of open requests. Blocks without a request have no entry. */
  readonly inFlight: ReadonlyMap<number, number>;
  /** Returns the number of connected sources that have the block. */
  sourcesOf(block: number): number;
  /** Counts the sources that have all blocks. */
  readonly fullSources: number;
  /** The search starts at this block. Devices start at different blocks, so that they have blocks to exchange. */
  readonly start: number;
}

/** Near the end, a block is requested from at most this many sources at once. */
const ENDGAME_COPIES_MAX = 2;

/** Returns the block to request, or undefined if the source has no useful block. */
export function pickBlock(
  state: PickState,
  source: Bitfield,
  asked: (block: number) => boolean,
): number | undefined {
  return findBlock(state, source, 0, asked);
}

/**
 * Once every missing block has been requested, picks a block with only one open request, in case that request's source
 * is slow.
 */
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
    // Eight blocks are skipped at once if the source has none that is missing, because large files have millions of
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
      // The search stops at the best possible score, which means that no other source, or only complete sources, have
      // the block.
      if (score <= Math.max(1, state.fullSources)) break;
    }
  }
  return best;
}

/** Returns whether a source has any block that this device lacks. */
export function hasMissingBlock(stored: Bitfield, source: Bitfield): boolean {
  return source.bits.some((_, byte) => hasMissing(stored, source, byte));
}

function hasMissing(stored: Bitfield, source: Bitfield, byte: number): boolean {
  return ((source.bits[byte] ?? 0) & ~(stored.bits[byte] ?? 0)) !== 0;
}
