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

/** The levels with which frames came. On other sockets they are as unknown as to a released node. */
const FRAME_LEVELS: Partial<Record<ClientFrame['type'], number>> = {
  recover: 2,
  admin: 2,
  anchorOffer: 2,
  anchor: 2,
  anchorInvite: 2,
  visit: 2,
  visitAnswer: 2,
  handOver: 2,
  takeOver: 2,
  tickets: 2,
  chains: 3,
  listTicket: 3,
  unconnected: 3,
};

/** Fields that this node does not know are ignored on sockets of level 2 and higher. Never throws. */
export function readClientFrame(message: Bytes, level: number): Result<ClientFrame> {
  const signal = readClientSignal(message);
  if (signal !== undefined) return accept(signal);
  const exact = level < 2 ? decodeClientFrame(message) : undefined;
  // At level 1, a second, tolerant look tells a frame of a later version from a malformed one.
  const read = exact?.ok ? exact : readFrame(message, clientFrameShape, FRAME_BYTES_MAX);
  if (!read.ok) return read;
  return (FRAME_LEVELS[read.value.type] ?? 1) > level
    ? refuse('PROTOCOL_UNKNOWN_FRAME', `a socket of level ${level} has no frame ${read.value.type}`)
    : (exact ?? read);
}

/** The number of a request that this node does not know. */
export function requestNumber(message: Bytes): number | undefined {
  const decoded = decodeKnownFields(message, map({ re: uint(2 ** 32 - 1) }), FRAME_BYTES_MAX);
  return decoded.ok ? decoded.value.re : undefined;
}
