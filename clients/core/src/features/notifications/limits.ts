// The limits of notifications. Each name ends with its unit.

/**
 * This device waits at least this long between two pushes to the same device for one pool. A device that seems online
 * also gets this long to confirm a message before the node sends its push.
 */
export const PUSH_PAUSE_MS = 10_000;
/** This shorter pause applies to a call, which would be half over after PUSH_PAUSE_MS. */
export const CALL_PUSH_PAUSE_MS = 2_000;
/** Editing or deleting a message that is older than this sends no push. */
export const PUSH_REVISED_AGE_MAX_MS = 15 * 60_000;
/** The number of new messages that a push reports is capped at this value. */
export const PUSH_COUNTED_MESSAGES_MAX = 99;
/** Changes to a person's notification settings within this time are combined into one `push` record. */
export const PUSH_UPDATE_DELAY_MS = 500;
/** A push that no node has accepted is retried after pauses that double from PUSH_RETRY_FIRST_MS up to PUSH_RETRY_MS. */
export const PUSH_RETRY_FIRST_MS = 2_000;
export const PUSH_RETRY_MS = 30_000;
export const NOTIFY_ANSWER_BYTES_MAX = 4096;
/** At most this many earlier messages of this device are considered for the remaining space in a push. */
export const PUSH_EARLIER_MESSAGES_MAX = 8;
/** A push carries retractions from among this many of the newest records of this device's second log. */
export const PUSH_RETRACTIONS_LOOKBACK_RECORDS = 32;
/** A push carries at most this many retractions, so that space remains for messages. */
export const PUSH_RETRACTIONS_MAX = 2;
/** A new device that lacks a pool's keys asks this many members' browsers, by push, to come online. One is enough. */
export const HELPING_BROWSERS_MAX = 4;
