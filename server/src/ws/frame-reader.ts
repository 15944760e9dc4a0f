// Decodes client frames. An invalid frame closes the socket; a frame of an unknown type gets its own error code, because the client may
// be newer than this node.

import {
  accept,
  type Bytes,
  type ClientFrame,
  clientFrameShape,
  decodeClientFrame,
  decodeKnownFields,
  FRAME_BYTES_MAX,
  map,
  type Result,
  readFrame,
  refuse,
  uint,
} from '@rockpool/protocol';
import { readClientSignal } from '../node-messages/signal-codec.ts';

/** Frames that came with level 2. On other sockets they are as unknown as to a released node. */
const LEVEL_2_FRAMES: ReadonlySet<string> = new Set<ClientFrame['type']>([
  'recover',
  'admin',
  'anchorOffer',
  'anchor',
  'anchorInvite',
  'visit',
  'visitAnswer',
  'handOver',
  'takeOver',
  'tickets',
  'chains',
]);

/** Fields that this node does not know are ignored on sockets of level 2 and higher. Never throws. */
export function readClientFrame(message: Bytes, level: number): Result<ClientFrame> {
  const signal = readClientSignal(message);
  if (signal !== undefined) return accept(signal);
  if (level >= 2) return readFrame(message, clientFrameShape, FRAME_BYTES_MAX);
  const exact = decodeClientFrame(message);
  if (exact.ok && !LEVEL_2_FRAMES.has(exact.value.type)) return exact;
  // A second, tolerant look tells a frame of a later version from a malformed one.
  const read = exact.ok ? exact : readFrame(message, clientFrameShape, FRAME_BYTES_MAX);
  if (!read.ok) return read;
  return LEVEL_2_FRAMES.has(read.value.type)
    ? refuse('PROTOCOL_UNKNOWN_FRAME', `a socket of level ${level} has no frame ${read.value.type}`)
    : exact;
}

/** The number of a request that this node does not know. */
export function requestNumber(message: Bytes): number | undefined {
  const decoded = decodeKnownFields(message, map({ re: uint(2 ** 32 - 1) }), FRAME_BYTES_MAX);
  return decoded.ok ? decoded.value.re : undefined;
}
