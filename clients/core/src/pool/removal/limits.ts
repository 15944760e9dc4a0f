// The limits of what devices tell each other about removals.

/** Removals that a device keeps although no node has shown them. */
export const SUSPENSIONS_MAX = 256;
/** A new neighbour is told of at most this many removals of devices, the most recent ones. */
export const DEVICE_REMOVALS_TOLD_MAX = 64;
/** Frames of one device that wait while a removal from it is verified. */
export const FRAMES_BUFFERED_MAX = 1_024;
/** Records of one log that one question covers. The next question has those after them. */
export const UNCONFIRMED_RECORDS_MAX = 10_000;
/** Messages that a question shows, and the length of each. */
export const UNCONFIRMED_SHOWN_MAX = 20;
export const UNCONFIRMED_CHARACTERS_MAX = 280;
/** How long a witness has to send a page of records. */
export const WITNESS_TIMEOUT_MS = 30_000;
