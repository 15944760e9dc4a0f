// Defines the limits of what devices tell each other about removals.

/** A device keeps at most this many removals that no node has confirmed. */
export const SUSPENSIONS_MAX = 256;
/** A new neighbour is sent at most this many of the most recent device removals. */
export const DEVICE_REMOVALS_TOLD_MAX = 64;
/** At most this many frames from one device are buffered while a removal that the device has sent is verified. */
export const FRAMES_BUFFERED_MAX = 1_024;
/**
 * One question to the user about unconfirmed records covers at most this many records of a log. The next question
 * covers the following records.
 */
export const UNCONFIRMED_RECORDS_MAX = 10_000;
/** A question about unconfirmed records shows at most this many messages, each cut to the length below. */
export const UNCONFIRMED_SHOWN_MAX = 20;
export const UNCONFIRMED_CHARACTERS_MAX = 280;
/** A witness, which has records beyond a log's end, must send a page of those records within this time. */
export const WITNESS_TIMEOUT_MS = 30_000;
