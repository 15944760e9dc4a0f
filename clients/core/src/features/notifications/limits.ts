// The limits of this feature. Each name ends with its unit.

/**
 * The least time between two pushes from this device to another one for one pool. A device that seems online also gets this long
 * to confirm a message before the node sends its push.
 */
export const PUSH_PAUSE_MS = 10_000;
/** The same for a call, which would be half over after PUSH_PAUSE_MS. */
export const CALL_PUSH_PAUSE_MS = 2_000;
/** The edit or deletion of an older message wakes nobody. */
export const PUSH_REVISED_AGE_MAX_MS = 15 * 60_000;
/** A push counts at most this many messages. */
export const PUSH_COUNTED_MESSAGES_MAX = 99;
/** Changes of a person's wishes within this time go into one `push` record. */
export const PUSH_UPDATE_DELAY_MS = 500;
/** What no node has taken is tried again after pauses that double from the first to the second of these. */
export const PUSH_RETRY_FIRST_MS = 2_000;
export const PUSH_RETRY_MS = 30_000;
export const NOTIFY_ANSWER_BYTES_MAX = 4096;
/** Earlier messages of this device that are tried for the room that is left in a push. */
export const PUSH_EARLIER_MESSAGES_MAX = 8;
/** A push carries retractions from among this many of the newest records of this device's second log. */
export const PUSH_RETRACTIONS_LOOKBACK_RECORDS = 32;
/** A push carries at most this many retractions, so that room is left for messages. */
export const PUSH_RETRACTIONS_MAX = 2;
/** A new device that can open nothing asks this many browsers in each pool for help. One is enough. */
export const HELPING_BROWSERS_MAX = 4;
