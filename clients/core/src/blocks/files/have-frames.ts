// Builds and interprets the `have` frames, which say which blocks of a file a device has.

import { type Bytes, type ChannelFrame, equalBytes, sha256Bytes } from '@rockpool/protocol';
import type { Peer } from '../../net/mesh/peer.ts';
import { audiencesOf, isServedTo } from './audience.ts';
import type { SharedFile } from './shared-file.ts';

export type Have = Extract<ChannelFrame, { type: 'have' }>;

const EMPTY_ROOT = sha256Bytes(new Uint8Array(0));
const PAGE_BYTES = 32 * 1024;
/** Changes that are closer together than this share a frame, because one frame is then shorter than two. */
const GAP_BYTES = 128;

/** Returns the frames that tell another device which blocks of a file this device has. */
export function haveFrames({ root, size, stored, complete }: SharedFile): readonly Have[] {
  const blocks = stored.count;
  if (blocks === 0 && size > 0) return [];
  if (complete) return [{ type: 'have', root, blocks, from: 0, bits: new Uint8Array(0) }];
  const frames: Have[] = [];
  for (let at = 0; at < stored.bits.length; at += PAGE_BYTES) {
    const bits = stored.bits.slice(at, at + PAGE_BYTES);
    frames.push({ type: 'have', root, blocks, from: at * 8, bits });
  }
  return frames;
}

/** Returns the frames for those blocks of an incomplete file that are not in `told`, and adds the blocks to `told`. */
export function newHaveFrames({ root, stored }: SharedFile, told: Bytes): readonly Have[] {
  const frames: Have[] = [];
  const { bits, count } = stored;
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

/** Returns the frame that says that this device has deleted the file. */
export function haveNothing(root: Bytes): Have {
  return { type: 'have', root, blocks: 0, from: 0, bits: new Uint8Array(0) };
}

/**
 * Tells the peer that this device lacks a file, by announcing 0 blocks. Nothing is sent for a file of size 0, where
 * having 0 blocks would mean having the whole file.
 */
export function sendHaveNothing(peer: Peer, root: Bytes): void {
  if (!equalBytes(root, EMPTY_ROOT)) peer.send(haveNothing(root));
}

/** [FILE-19] Sends the frames if the file is served to the device, and says for which audience. */
export function sendHave(peer: Peer, file: SharedFile, frames: readonly Have[]): void {
  if (!isServedTo(peer, file)) return;
  const whispered = file.servedPools.has(peer.pool) ? 0 : 1;
  for (const frame of frames) peer.send({ ...frame, whispered });
}

/**
 * [FILE-19] Returns the audiences in `offered` to which a peer's `have` frame applies. A frame about a whispered file
 * can arrive before the whisper itself. It must not then be applied to a message in which somebody else offers the
 * same root to the whole pool.
 */
export function audiencesOfHaveFrame(
  peer: Peer,
  { whispered }: Have,
  offered: ReadonlySet<string>,
): readonly string[] {
  const known = audiencesOf(peer).filter((audience) => offered.has(audience));
  if (whispered === undefined) return known.slice(0, 1);
  return whispered === 1 ? known.filter((audience) => audience !== peer.pool) : known;
}
