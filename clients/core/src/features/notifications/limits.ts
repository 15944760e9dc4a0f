// The limits of this feature. Each name ends with its unit.

/**
 * The least time between two pushes from this device to another one for one pool. A device that seems online also gets this long
 * to fetch a message before it is sent a push.
 */
export const PUSH_PAUSE_MS = 10_000;
/** A push that could not be handed to a node by then is dropped. */
export const PUSH_WAIT_MAX_MS = 10 * 60_000;
/** Changes of a person's wishes within this time go into one `push` record. */
export const PUSH_UPDATE_DELAY_MS = 500;
export const PUSH_RETRY_MS = 30_000;
export const NOTIFY_ANSWER_BYTES_MAX = 4096;
