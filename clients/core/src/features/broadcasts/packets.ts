// Splits media chunks into the pieces that packets carry, and reassembles them.

import { type Bytes, concatBytes } from '@rockpool/protocol';
import { BROADCAST_CHUNK_BYTES_MAX, BROADCAST_PACKET_BYTES_MAX } from '@rockpool/protocol/limits';
import {
  CHUNK_FLAGS,
  type Packet,
  PIECES_PER_PACKET_MAX,
  type Piece,
} from '@rockpool/protocol/live';
import type { MediaChunk } from './api.ts';
import { PICTURE_PACKET_BYTES } from './limits.ts';

const KEY_START = CHUNK_FLAGS.video | CHUNK_FLAGS.key | CHUNK_FLAGS.first;
const PARTS_MAX = BROADCAST_CHUNK_BYTES_MAX / BROADCAST_PACKET_BYTES_MAX + 1;

export type Lane = 'sound' | 'picture';

/** Describes a packet as it is relayed, with the fields that a parent needs to choose which packets to send. */
export interface SignedPacket {
  readonly seq: number;
  readonly time: number;
  readonly lane: Lane;
  /** The index counts sound packets and picture packets separately, starting at 1. */
  readonly index: number;
  /** A listener can start decoding at a key packet. */
  readonly isKey: boolean;
  /** The packet continues a key frame that began in an earlier packet. */
  readonly isRestOfKey: boolean;
  readonly body: Bytes;
  readonly sig: Bytes;
}

export function signedPacket(
  { seq, time, sound, picture, pieces }: Packet,
  signed: Pick<SignedPacket, 'body' | 'sig'>,
  hasVideo: boolean,
): SignedPacket {
  const kinds = pieces.map(([flags]) => flags & KEY_START);
  return {
    ...{ seq, time, body: signed.body, sig: signed.sig },
    lane: picture !== undefined ? 'picture' : 'sound',
    index: picture ?? sound ?? seq,
    isKey: !hasVideo || kinds.includes(KEY_START),
    isRestOfKey: kinds[0] === (CHUNK_FLAGS.video | CHUNK_FLAGS.key),
  };
}

/**
 * Returns the pieces for each packet. A key frame starts a new packet, so that a parent can skip everything before the
 * key frame.
 */
export function cutChunks(chunks: readonly MediaChunk[]): readonly (readonly Piece[])[] {
  // A listener reassembles at most PARTS_MAX pieces, so a very large chunk needs large packets.
  const fitsSmall = ({ track, data }: MediaChunk) =>
    track === 'video' && data.length <= (PARTS_MAX - 1) * PICTURE_PACKET_BYTES;
  const bytesMax = chunks.every(fitsSmall) ? PICTURE_PACKET_BYTES : BROADCAST_PACKET_BYTES_MAX;
  let pieces: Piece[] = [];
  let space = 0;
  const packets: Piece[][] = [];
  for (const { track, isKey, timestampUs, data } of chunks) {
    const kind = (track === 'video' ? CHUNK_FLAGS.video : 0) | (isKey ? CHUNK_FLAGS.key : 0);
    if (track === 'video' && isKey) space = 0;
    for (let at = 0; at < data.length; ) {
      if (space === 0 || pieces.length === PIECES_PER_PACKET_MAX) {
        [pieces, space] = [[], bytesMax];
        packets.push(pieces);
      }
      const end = Math.min(data.length, at + space);
      const ends =
        (at === 0 ? CHUNK_FLAGS.first : 0) | (end === data.length ? CHUNK_FLAGS.last : 0);
      pieces.push([kind | ends, timestampUs, data.subarray(at, end)]);
      [space, at] = [space - (end - at), end];
    }
  }
  return packets;
}

/**
 * [CAST-6] Reassembles chunks from either the sound packets or the picture packets, given in order. After a lost
 * packet, the incomplete chunk is dropped, and so is all video up to the next key frame.
 */
export class ChunkJoiner {
  #nextIndex = 0;
  #needsKeyFrame = true;
  #begun: { readonly parts: Bytes[]; bytes: number } | undefined;

  add(index: number, pieces: readonly Piece[]): readonly MediaChunk[] {
    if (index !== this.#nextIndex) this.#onLoss();
    this.#nextIndex = index + 1;
    return pieces.flatMap((piece) => this.#addPiece(piece) ?? []);
  }

  #addPiece([flags, timestampUs, data]: Piece): MediaChunk | undefined {
    if (flags & CHUNK_FLAGS.first) this.#begun = { parts: [], bytes: 0 };
    const begun = this.#begun;
    if (begun === undefined) return undefined;
    begun.parts.push(data);
    begun.bytes += data.length;
    if (begun.bytes > BROADCAST_CHUNK_BYTES_MAX || begun.parts.length > PARTS_MAX) this.#onLoss();
    if (this.#begun === undefined || !(flags & CHUNK_FLAGS.last)) return undefined;
    this.#begun = undefined;
    const [isVideo, isKey] = [(flags & CHUNK_FLAGS.video) !== 0, (flags & CHUNK_FLAGS.key) !== 0];
    if (isVideo && isKey) this.#needsKeyFrame = false;
    if (isVideo && this.#needsKeyFrame) return undefined;
    const track = isVideo ? 'video' : 'audio';
    return { track, isKey, timestampUs, data: concatBytes(...begun.parts) };
  }

  #onLoss(): void {
    this.#begun = undefined;
    this.#needsKeyFrame = true;
  }
}
