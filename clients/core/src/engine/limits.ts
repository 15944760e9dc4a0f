// The engine's limits. Each name ends with its unit.

/** A refused background request is retried after a pause that grows between these two bounds. */
export const RETRY_FIRST_MS = 250;
export const RETRY_MAX_MS = 8_000;
/** The `retryAfterMs` in a node's refusal is capped at this value. */
export const RETRY_AFTER_MAX_MS = 60_000;
/** At most this many background requests can wait for a retry. */
export const RETRIES_WAITING_MAX = 1_000;
/** A background request is tried this many times while a node does not know a chain, which takes about two minutes. */
export const LAGGING_NODE_TRIES_MAX = 25;
export const NOTICE_LIFE_MS = 8_000;
export const NOTICES_MAX = 5;

/** The person is warned if this device could not extend its sign-in and its keys expire within this time. */
export const DEVICE_WARNING_MS = 15 * 24 * 3600 * 1000;
export const DEVICE_EXPIRY_CHECK_MS = 6 * 3600 * 1000;
/**
 * A device extends its sign-in only once its keys are this old. A device that still has them after a night is not a
 * browser that discards its storage, and by then the date has changed in every time zone.
 */
export const EXTENSION_AGE_MIN_MS = 8 * 3600 * 1000;
/**
 * A device extends its sign-in when less than this time remains. The days beyond a year cover leap years and the pause
 * between checks.
 */
export const EXTEND_BEFORE_EXPIRY_MS = 370 * 24 * 3600 * 1000;

/** Chain changes and incoming records are batched for this long before a device checks what it must do after a removal. */
export const REMOVAL_CHECK_DELAY_MS = 1_000;
/**
 * A device waits this long for records of a removed device that other peers may have, and then ends the removed
 * device's logs without those records.
 */
export const LOG_END_WAIT_MS = 24 * 3600 * 1000;
/**
 * When LOG_END_WAIT_MS has passed, the device waits this much longer while online, so that peers get a last chance to
 * send the missing records.
 */
export const LOG_END_LAST_WAIT_MS = 30_000;
/** In a pool of up to this many members, a device reads every member's chain each time it comes online. */
export const MEMBERS_READ_MAX = 50;

/** A pool's view has at most this many entries, and `showOlder` adds at most this many. Older messages are only in the store. */
export const ENTRIES_SHOWN = 10_000;

/**
 * On platforms where pools sleep, this limit replaces ENTRIES_SHOWN for a pool that has not been on the screen since it
 * opened.
 */
export const ENTRIES_UNSHOWN = 100;

/** A pool counts as in use for this long after an action in the pool, and after the pool was last on the screen. */
export const IN_USE_MS = 20_000;
/** A pool's changes are batched for this long before the pool checks which connections it needs. */
export const CONNECTION_CHECK_DELAY_MS = 50;
/** A pool stays open for this long after each event, so that its plugins' short timers fire before it sleeps. */
export const QUIET_MS = 3_000;
export const SLEEP_CHECK_MS = 1_000;
export const DUE_CHECK_MAX_MS = 60_000;
/**
 * After startup, sleeping pools with pending work stay closed for this long, so that the pool on screen can render and
 * receive its pushed messages first.
 */
export const FIRST_POOL_ALONE_MS = 1_000;
export const POOLS_OPENING_MAX = 4;
/** Sleeping pools are not woken in the background while this many pools have opened within WOKEN_LATELY_MS. */
export const WOKEN_LATELY_MAX = 32;
export const WOKEN_LATELY_MS = 10_000;
/** A pool opened for the first time counts as loading until its first message arrives, but at most for this long. */
export const FIRST_MESSAGE_WAIT_MS = 3_000;
export const POOLS_FILLING_MAX = 8;
export const FILLING_CHECK_MS = 100;

export const VIEW_INTERVAL_MS = 16;
/**
 * A pool that the person has left is erased after this delay, during which a starting device may learn that the person
 * has joined again.
 */
export const LEFT_POOL_DELAY_MS = 2_000;
/** If a pool that the person has left could not be erased completely, the next attempt follows after this time. */
export const LEFT_POOL_RECHECK_MS = 3_600_000;
