// The limits and timings of whiteboards. The limits of frames and records are in protocol/src/limits.ts.

/** A board is read, newest first, until it has this many bytes of updates. Older updates are omitted. */
export const BOARD_BYTES_MAX = 32 * 1024 * 1024;
/** A board is read, newest first, until it has this many records. Older records are omitted. */
export const BOARD_RECORDS_MAX = 100_000;
/**
 * One device may add at most this much to a board in a day. This is half of what peers accept from one author, so that
 * the other half remains for messages.
 */
export const BOARD_BYTES_PER_DAY_MAX = 8 * 1024 * 1024;
/** At most this many tabs and programs can have the same board open on one device. Opening another closes the oldest. */
export const OPEN_BOARDS_MAX = 32;
/** A viewer connects to this many other viewers, half before and half after it in the order of device ids. */
export const BOARD_NEIGHBOURS_MAX = 8;
/** Pointer movements within this time are combined into one frame. */
export const BOARD_FRAME_PAUSE_MS = 40;
/** At most this many frames a minute are accepted from one device. */
export const BOARD_FRAMES_PER_MINUTE_MAX = 2_000;
/** An open board's `onViewers` is called this often, to detect whether the board's tab still exists. */
export const BOARD_CHECK_MS = 5_000;
