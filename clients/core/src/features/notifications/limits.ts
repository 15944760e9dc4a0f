// The limits of this feature. Each name ends with its unit.

/** A device gets at most one push of a pool from this one in this time. One that seems online has as long to take a message. */
export const PUSH_PAUSE_MS = 10_000;
/** A push that could not be handed to a node by then is dropped. */
export const PUSH_WAIT_MAX_MS = 10 * 60_000;
/** Changes of a person's wishes within this time go into one `push` record. */
export const PUSH_UPDATE_DELAY_MS = 500;
export const PUSH_RETRY_MS = 30_000;
export const NOTIFY_ANSWER_BYTES_MAX = 4096;
