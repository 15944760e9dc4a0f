// Decodes client frames. An invalid frame closes the socket; a frame of an unknown type gets its own error code, because the client may
// be newer than this node.

import {
  accept,
  type Bytes,
  type ClientFrame,
  clientFrameSchema,
  decodeKnownFields,
  FRAME_BYTES_MAX,
  map,
  type Result,
  readFrame,
  uint,
} from '@rockpool/protocol';
import { readClientSignal } from '../node-messages/signal-codec.ts';

/** Ignores the fields that this node does not know. Never throws. */
export function readClientFrame(message: Bytes): Result<ClientFrame> {
  const signal = readClientSignal(message);
  return signal ? accept(signal) : readFrame(message, clientFrameSchema, FRAME_BYTES_MAX);
}

/** Reads the request number from a frame whose type this node does not know. */
export function requestNumber(message: Bytes): number | undefined {
  const decoded = decodeKnownFields(message, map({ re: uint(2 ** 32 - 1) }), FRAME_BYTES_MAX);
  return decoded.ok ? decoded.value.re : undefined;
}
