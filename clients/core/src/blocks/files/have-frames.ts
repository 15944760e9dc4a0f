import type { Bytes, ChannelFrame } from '@rockpool/protocol';
import type { SharedFile } from './shared-file.ts';

const PAGE_BYTES = 32 * 1024;
/** Changes that are closer together than this share a frame, because one frame is then shorter than two. */
const GAP_BYTES = 128;

/** The frames that tell another device which blocks of a file are stored here. */
export function haveFrames({ root, size, held, complete }: SharedFile): readonly ChannelFrame[] {
  const blocks = held.count;
  if (blocks === 0 && size > 0) return [];
  if (complete) return [{ type: 'have', root, blocks, from: 0, bits: new Uint8Array(0) }];
  const frames: ChannelFrame[] = [];
  for (let at = 0; at < held.bits.length; at += PAGE_BYTES) {
    const bits = held.bits.slice(at, at + PAGE_BYTES);
    frames.push({ type: 'have', root, blocks, from: at * 8, bits });
  }
  return frames;
}

/** The frames for the blocks of an incomplete file that are not in `told`. Adds them to `told`. */
export function newHaveFrames({ root, held }: SharedFile, told: Bytes): readonly ChannelFrame[] {
  const frames: ChannelFrame[] = [];
  const { bits, count } = held;
  for (let first = 0; first < bits.length; first++) {
    if (bits[first] === told[first]) continue;
    const end = Math.min(bits.length, first + PAGE_BYTES);
    let last = first;
    for (let at = first; at < end && at - last < GAP_BYTES; at++) {
      if (bits[at] !== told[at]) last = at;
    }
    const page = bits.slice(first, last + 1);
    told.set(page, first);
    frames.push({ type: 'have', root, blocks: count, from: first * 8, bits: page });
    first = last;
  }
  return frames;
}

/** Says that the file was deleted here. */
export function haveNothing(root: Bytes): ChannelFrame {
  return { type: 'have', root, blocks: 0, from: 0, bits: new Uint8Array(0) };
}
