// The limits of private chats. Each name ends with its unit.

/** While a chat waits for its partner, a device checks this long after each change whether it must join or send an invite. */
export const CHAT_CHECK_DELAY_MS = 500;
/** If the servers have refused a join or an invite, the device waits at least this long before it tries again. */
export const CHAT_RETRY_MS = 60_000;
/** The device that wrote a chat's message invites the partner. After this time, the author's other devices may too. */
export const CHAT_INVITE_WAIT_MS = 7 * 24 * 3_600_000;
/** A running device sends a missing invite to the same chat at most this often. */
export const CHAT_INVITE_PAUSE_MS = 3_600_000;
/** Once a chat has this many pools, a device joins no further pool of that chat automatically. */
export const CHAT_POOLS_MAX = 4;
/**
 * A device accepts invites automatically only until the person has this share of the maximum number of pools. After
 * that, the person must accept each invite.
 */
export const AUTO_JOIN_POOLS_PERCENT = 75;
