import type { Bytes, ChannelFrame } from '@rockpool/protocol';
import type { SharedFile } from './shared-file.ts';

const PAGE_BYTES = 32 * 1024;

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

/** Says that the file was deleted here. */
export function haveNothing(root: Bytes): ChannelFrame {
  return { type: 'have', root, blocks: 0, from: 0, bits: new Uint8Array(0) };
}
