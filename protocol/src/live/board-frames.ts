// Defines the frame with which the viewers of a whiteboard show each other their pointers and unfinished changes.

import type { Bytes } from '../encoding/bytes.ts';
import { readFrame } from '../encoding/read-frame.ts';
import type { Result } from '../encoding/result.ts';
import { bytesUpTo, map, oneOf, type SchemaType, tuple, uint, union } from '../encoding/schema.ts';
import { BOARD_DISTANCE_MAX, BOARD_PREVIEW_BYTES_MAX, LIVE_FRAME_BYTES_MAX } from '../limits.ts';

/** A coordinate is measured from the left or top edge of the board. */
const coordinate = uint(2 * BOARD_DISTANCE_MAX);

export const frameSchema = union('type', {
  /** Each `show` frame replaces the sender's previous frame. */
  show: map(
    { type: oneOf('show') },
    { pointer: tuple(coordinate, coordinate), preview: bytesUpTo(BOARD_PREVIEW_BYTES_MAX, 1) },
  ),
});
export type BoardFrame = SchemaType<typeof frameSchema>;

export function readBoardFrame(body: Bytes): Result<BoardFrame> {
  return readFrame(body, frameSchema, LIVE_FRAME_BYTES_MAX);
}
