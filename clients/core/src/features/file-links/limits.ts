// The limits of this feature. Each name ends with its unit.

/** Valid links of one device for people without an account. */
export const FILE_LINKS_MAX = 100;
/** The longest time for which such a link is valid: 30 days. */
export const FILE_LINK_LIFE_MAX_MS = 30 * 86_400_000;
/** Visitors whom a device serves at the same time. */
export const ANONYMOUS_SESSIONS_MAX = 8;
/** Open reads of one visitor. */
export const ANONYMOUS_SESSION_READS_MAX = 16;
/** A visitor waits this long for the device of a link to answer. */
export const ANONYMOUS_SESSION_ANSWER_MS = 8_000;
/** A device closes the connection of a visitor who asks for nothing for this long. */
export const ANONYMOUS_SESSION_IDLE_MS = 120_000;
/** A visitor is told that the device is silent after this time, while the tries go on. */
export const ANONYMOUS_SESSION_STALL_MS = 3_000;
/** Connections that a visitor tries for one read. */
export const ANONYMOUS_SESSION_TRIES_MAX = 4;
