// Defines the limits of what devices tell each other about removals.

/** A device keeps at most this many removals that no node has confirmed. */
export const SUSPENSIONS_MAX = 256;
/** A device that has just connected is sent at most this many of the most recent device removals. */
export const DEVICE_REMOVALS_TOLD_MAX = 64;
/** At most this many frames from one device are buffered while a removal that the device has sent is verified. */
export const FRAMES_BUFFERED_MAX = 1_024;
/** The user is asked to keep or disown at most this many unconfirmed records of a log at a time. */
export const UNCONFIRMED_RECORDS_MAX = 10_000;
/** A user who is asked to keep or disown unconfirmed records sees at most this many of the messages, shortened. */
export const UNCONFIRMED_SHOWN_MAX = 20;
export const UNCONFIRMED_CHARACTERS_MAX = 280;
/** A device that is asked for a page of its unconfirmed records is disconnected unless it answers within this time. */
export const WITNESS_TIMEOUT_MS = 30_000;
