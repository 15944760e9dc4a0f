// The limits of file links. Each name ends with its unit.

/** One device can have at most this many valid file links. */
export const FILE_LINKS_MAX = 100;
/** A file link is valid for at most 30 days. */
export const FILE_LINK_LIFE_MAX_MS = 30 * 86_400_000;
/** A device serves at most this many visitors at the same time. */
export const ANONYMOUS_SESSIONS_MAX = 8;
/** One visitor can have at most this many reads pending. */
export const ANONYMOUS_SESSION_READS_MAX = 16;
/** A visitor waits this long for an answer from the device that serves the link. */
export const ANONYMOUS_SESSION_ANSWER_MS = 8_000;
/** A device closes the connection of a visitor who requests nothing for this long. */
export const ANONYMOUS_SESSION_IDLE_MS = 120_000;
/** After this long without data, the visitor is told that the download has stalled. The page keeps trying. */
export const ANONYMOUS_SESSION_STALL_MS = 3_000;
/** A visitor tries at most this many connections for one read. */
export const ANONYMOUS_SESSION_TRIES_MAX = 4;
