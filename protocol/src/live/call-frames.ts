// Defines the announcement of a device that is in a call, and the signals with which two such devices set up their own
// connection.

import type { Bytes } from '../encoding/bytes.ts';
import { decodeKnownFields } from '../encoding/cbor.ts';
import { readFrame } from '../encoding/read-frame.ts';
import type { Result } from '../encoding/result.ts';
import { bytes, bytesUpTo, map, oneOf, type SchemaType, uint, union } from '../encoding/schema.ts';
import { ANNOUNCEMENT_BYTES_MAX, LIVE_FRAME_BYTES_MAX, SIGNAL_BODY_BYTES_MAX } from '../limits.ts';

/** A device picks a new random session id each time that it joins a call. */
const session = bytes(16);
const flag = oneOf(0, 1);

/** `beat` is a heartbeat counter that grows while the device is in the call. */
const callerSchema = map({
  session,
  since: uint(),
  microphone: flag,
  camera: flag,
  screen: flag,
  beat: uint(),
});
export type AnnouncedCaller = SchemaType<typeof callerSchema>;

export const frameSchema = union('type', {
  /** `round` grows with each offer. `text` is a session description or an ICE candidate, in UTF-8. */
  signal: map({
    type: oneOf('signal'),
    from: session,
    to: session,
    kind: oneOf('request', 'offer', 'answer', 'candidate'),
    round: uint(),
    text: bytesUpTo(SIGNAL_BODY_BYTES_MAX),
  }),
  /**
   * The `left` frame needs no signature, so a page can still send it while closing. `away` means that the person has
   * not hung up.
   */
  left: map({ type: oneOf('left'), from: session }, { away: oneOf(1) }),
});
export type CallFrame = SchemaType<typeof frameSchema>;

export function readCaller(body: Bytes): Result<AnnouncedCaller> {
  return decodeKnownFields(body, callerSchema, ANNOUNCEMENT_BYTES_MAX);
}

export function readCallFrame(body: Bytes): Result<CallFrame> {
  return readFrame(body, frameSchema, LIVE_FRAME_BYTES_MAX);
}
