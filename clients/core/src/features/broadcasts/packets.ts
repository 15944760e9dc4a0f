// Cuts chunks into the pieces of packets, and joins them again.

import { type Bytes, concatBytes } from '@rockpool/protocol';
import { BROADCAST_CHUNK_BYTES_MAX, BROADCAST_PACKET_BYTES_MAX } from '@rockpool/protocol/limits';
import {
  CHUNK_FLAGS,
  type Packet,
  PIECES_PER_PACKET_MAX,
  type Piece,
} from '@rockpool/protocol/live';
import type { MediaChunk } from './api.ts';

const KEY_START = CHUNK_FLAGS.video | CHUNK_FLAGS.key | CHUNK_FLAGS.first;
const PARTS_MAX = BROADCAST_CHUNK_BYTES_MAX / BROADCAST_PACKET_BYTES_MAX + 1;

/** Whether a new listener can begin with these pieces. */
export function hasKeyFrame(pieces: readonly Piece[]): boolean {
  return pieces.some(([flags]) => (flags & KEY_START) === KEY_START);
}

/** The pieces for each packet. Without chunks, there is one empty packet. */
export function cutChunks(chunks: readonly MediaChunk[]): readonly (readonly Piece[])[] {
  let pieces: Piece[] = [];
  let room = BROADCAST_PACKET_BYTES_MAX;
  const packets = [pieces];
  for (const { track, isKey, timestampUs, data } of chunks) {
    const kind = (track === 'video' ? CHUNK_FLAGS.video : 0) | (isKey ? CHUNK_FLAGS.key : 0);
    for (let at = 0; at < data.length; ) {
      if (room === 0 || pieces.length === PIECES_PER_PACKET_MAX) {
        [pieces, room] = [[], BROADCAST_PACKET_BYTES_MAX];
        packets.push(pieces);
      }
      const end = Math.min(data.length, at + room);
      const ends =
        (at === 0 ? CHUNK_FLAGS.first : 0) | (end === data.length ? CHUNK_FLAGS.last : 0);
      pieces.push([kind | ends, timestampUs, data.subarray(at, end)]);
      [room, at] = [room - (end - at), end];
    }
  }
  return packets;
}

/** [CAST-6] Takes packets in order. After a gap it leaves out what cannot be decoded. */
export class ChunkJoiner {
  #nextSeq = 0;
  #needsKeyFrame = true;
  #begun: { readonly parts: Bytes[]; bytes: number } | undefined;

  add({ seq, pieces }: Packet): readonly MediaChunk[] {
    if (seq !== this.#nextSeq) this.#onLoss();
    this.#nextSeq = seq + 1;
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
