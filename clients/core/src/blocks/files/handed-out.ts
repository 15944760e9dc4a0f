// [FILE-14] Tracks the blocks of a complete file that devices have recently requested. A receiver does not know what
// the other receivers have requested, so only the source can make sure that it uploads each block just once.

import type { Platform } from '../../base/ports.ts';
import { HANDED_OUT_EXPIRY_MS } from '../limits.ts';
import { Bitfield } from './bitfield.ts';
import type { SharedFile } from './shared-file.ts';

export class HandedOutBlocks {
  readonly #platform: Pick<Platform, 'clock' | 'random'>;
  readonly #files = new WeakMap<SharedFile, { readonly blocks: Bitfield; usedMs: number }>();

  constructor(platform: Pick<Platform, 'clock' | 'random'>) {
    this.#platform = platform;
  }

  /**
   * Records a request for `block`. If that block was requested before and the receiver accepts a substitute, returns a
   * block that nobody has requested, and records that one. Returns undefined if `block` itself should be sent.
   */
  take(file: SharedFile, block: number, isAnyWelcome: boolean): number | undefined {
    if (!file.complete || file.blocks < 2) return undefined;
    const blocks = this.#blocksOf(file);
    if (blocks.set(block) || !isAnyWelcome || blocks.full) return undefined;
    // The receiver continues from this block, so a random choice gives each receiver a different part of the file.
    const [a = 0, b = 0, c = 0] = this.#platform.random.bytes(3);
    let other = (a * 65_536 + b * 256 + c) % file.blocks;
    while (!blocks.set(other)) {
      const isByteFull = other % 8 === 0 && blocks.bits[other / 8] === 255;
      other = (other + (isByteFull ? 8 : 1)) % file.blocks;
    }
    return other;
  }

  #blocksOf(file: SharedFile): Bitfield {
    const nowMs = this.#platform.clock.nowMs();
    const known = this.#files.get(file);
    const isRecent = known !== undefined && nowMs - known.usedMs < HANDED_OUT_EXPIRY_MS;
    const blocks = isRecent ? known.blocks : new Bitfield(file.blocks);
    this.#files.set(file, { blocks, usedMs: nowMs });
    return blocks;
  }
}
