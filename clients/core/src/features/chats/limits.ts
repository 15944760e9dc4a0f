// The limits of this feature. Each name ends with its unit.

/** While a chat waits for its partner, a device looks this long after a change whether it has to join or to invite. */
export const CHAT_CHECK_DELAY_MS = 500;
/** If the servers have refused that, it waits at least this long before it tries again. */
export const CHAT_RETRY_MS = 60_000;
/** After this time, any device of its author makes up for the missing invite of a message. */
export const CHAT_INVITE_WAIT_MS = 7 * 24 * 3_600_000;
/** A device that runs makes up for the invite to one chat at most this often. */
export const CHAT_INVITE_PAUSE_MS = 3_600_000;
/** A device joins no further pool of a chat by itself once the chat has this many. */
export const CHAT_POOLS_MAX = 4;
/** Others can fill only this much of a person's limit of pools. Further chats are requests. */
export const UNASKED_POOLS_PERCENT = 75;
