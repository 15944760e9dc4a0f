// The limits of this layer. Each name ends with its unit.

/** Pauses before a refused request that no person waits for is made again. */
export const RETRY_FIRST_MS = 250;
export const RETRY_MAX_MS = 8_000;
/** Longest further pause that a node can ask for. */
export const RETRY_AFTER_MAX_MS = 60_000;
/** How many such requests can wait for their next try. */
export const RETRIES_WAITING_MAX = 1_000;
/** Tries of such a request while a node does not know a chain: about two minutes. */
export const LAGGING_NODE_TRIES_MAX = 25;
export const NOTICE_LIFE_MS = 8_000;
export const NOTICES_MAX = 5;

/** The person is told if the keys of this device expire within this time, because it could not extend its sign-in. */
export const DEVICE_WARNING_MS = 15 * 24 * 3600 * 1000;
export const DEVICE_EXPIRY_CHECK_MS = 6 * 3600 * 1000;
/** A device that still has its keys after a night is on a later day in every time zone, and is no browser that forgets. */
export const EXTENSION_AGE_MIN_MS = 8 * 3600 * 1000;
/** A device extends its sign-in when less than this is left. The days beyond a year cover leap years and the pause between checks. */
export const DEVICE_REST_MS = 370 * 24 * 3600 * 1000;

/** Changes of chains and arriving records are collected for this long before a device looks at what follows from a removal. */
export const FOLLOW_UP_DELAY_MS = 1_000;
/** How long a device waits for records of a removed one that others may have, before it ends the logs without them. */
export const LOG_END_WAIT_MS = 24 * 3600 * 1000;
/** How long it must then be online, so that those who are online too can still send them. */
export const LOG_END_LAST_WAIT_MS = 30_000;
/** In a pool of up to this many members, a device reads all their chains each time it comes online. */
export const MEMBERS_READ_MAX = 50;

/** Entries in a pool's view, and the most that `showOlder` adds. Older messages are only in the store. */
export const ENTRIES_SHOWN = 10_000;

/** The same where pools sleep, for a pool that has not been on the screen since it opened. */
export const ENTRIES_UNSHOWN = 100;

/** A pool counts as in use for this long after an action in it, and after it has left the screen. */
export const IN_USE_MS = 20_000;
/** Changes of a room are collected for this long before it looks which connections it needs. */
export const NEEDS_DELAY_MS = 50;
/** A room stays open for this long after each event, so that the work which its parts put off for a moment gets done. */
export const QUIET_MS = 3_000;
export const SLEEP_CHECK_MS = 1_000;
export const DUE_CHECK_MAX_MS = 60_000;
/** After a start, due pools wait this long, in which the page draws the pool that it opens at, and takes its pushed messages. */
export const FIRST_POOL_ALONE_MS = 1_000;
export const POOLS_OPENING_MAX = 4;
/** No further pool opens for due work while this many rooms have opened within WOKEN_LATELY_MS. */
export const WOKEN_LATELY_MAX = 32;
export const WOKEN_LATELY_MS = 10_000;
/** A room that is open for the first time gets this long for its first message, before further ones compete with it. */
export const FIRST_FILL_MS = 3_000;
export const POOLS_FILLING_MAX = 8;
export const FILLING_CHECK_MS = 100;

export const VIEW_INTERVAL_MS = 16;
/** A pool that was left is erased after this time, in which a device that starts may learn that the person has joined again. */
export const LEFT_POOL_DELAY_MS = 2_000;
/** What could not be erased of it is tried again after this time. */
export const LEFT_POOL_RECHECK_MS = 3_600_000;
