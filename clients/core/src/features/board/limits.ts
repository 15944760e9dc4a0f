// The limits and times of whiteboards. Those of frames and records are in protocol/src/limits.ts.

/** A board is read until it has this many bytes of updates. Older ones are left out. */
export const BOARD_BYTES_MAX = 32 * 1024 * 1024;
/** Likewise for the number of records. */
export const BOARD_RECORDS_MAX = 100_000;
/** The most that one device may add in a day. It is half of what others keep of an author, so that messages have room. */
export const BOARD_BYTES_PER_DAY_MAX = 8 * 1024 * 1024;
/** Tabs and programs that have one board open on one device. A further one closes the oldest. */
export const OPEN_BOARDS_MAX = 32;
/** A viewer connects to this many others, half before and half after it in the order of their ids. */
export const BOARD_NEIGHBOURS_MAX = 8;
/** Changes of a pointer within this time are sent together. */
export const BOARD_FRAME_PAUSE_MS = 40;
/** Frames of one device that count in a minute. */
export const BOARD_FRAMES_PER_MINUTE_MAX = 2_000;
/** An open board is called this often, to learn whether its tab still exists. */
export const BOARD_CHECK_MS = 5_000;
