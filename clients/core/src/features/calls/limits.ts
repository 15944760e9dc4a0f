// The limits and timings of calls.

/** A call's state is reported this often, so that a user interface notices when the engine is gone. */
export const CALL_STATE_MS = 1_000;
/**
 * Devices that join at the same moment can exceed the call's limit. The last of them leave again, but only within this
 * time after joining, so that a newcomer cannot push out an established caller.
 */
export const CALL_RACE_MS = 10_000;
/** One device may send at most this many call signals a minute. */
export const CALL_SIGNALS_PER_MINUTE_MAX = 600;
/** A device in a call changes its announcement this often, to show that it is still there. */
export const CALL_BEAT_MS = 3_000;
/** A device whose announcement has not changed for this long counts as gone from the call, until it changes again. */
export const CALL_SILENCE_MS = 8_000;
/** A device leaves a call in which it has been alone for this long, so that a forgotten microphone does not stay open. */
export const CALL_ALONE_MS = 5 * 60_000;
/**
 * In a private chat, a device leaves the call after being alone for this long. The time equals the ringing time, and is
 * enough to reload a page and join again.
 */
export const CALL_ALONE_IN_CHAT_MS = 45_000;
