// The limits of this feature. Each name ends with its unit.

/** While a chat waits for its partner, a device looks this long after a change whether it has to join or to invite. */
export const CHAT_CHECK_DELAY_MS = 500;
/** If the servers have refused that, it waits at least this long before it tries again. */
export const CHAT_RETRY_MS = 60_000;
/** The invite to a chat is renewed for this long after the newest message that waits for the partner. */
export const CHAT_RENEWED_FOR_MS = 365 * 24 * 3_600_000;
/** A device that runs renews the invite to one chat at most this often. */
export const CHAT_RENEWAL_PAUSE_MS = 3_600_000;
/** A device joins no further pool of a chat by itself once the chat has this many. */
export const CHAT_POOLS_MAX = 4;
/** Others can fill only this much of a person's limit of pools. Further chats are requests. */
export const UNASKED_POOLS_PERCENT = 75;
