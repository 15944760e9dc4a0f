/** How often a call's state is reported, so that a user interface notices an engine that is gone. */
export const CALL_STATE_MS = 1_000;
/** A device that finds a call overfull within this time after it joined leaves again. Later, a newcomer cannot push it out. */
export const CALL_RACE_MS = 10_000;
/** Signals of a call that one device may send a minute. */
export const CALL_SIGNALS_PER_MINUTE_MAX = 600;
/** A device in a call changes its announcement this often, to show that it is still there. */
export const CALL_BEAT_MS = 3_000;
/** A device whose announcement has not changed for this long counts as gone from the call, until it changes again. */
export const CALL_SILENCE_MS = 8_000;
/** A device leaves a call in which it has been alone for this long, so that a forgotten microphone does not stay open. */
export const CALL_ALONE_MS = 5 * 60_000;
/** The same in a private chat. It is as long as a call rings, and is enough to reload a page and join again. */
export const CALL_ALONE_IN_CHAT_MS = 45_000;
