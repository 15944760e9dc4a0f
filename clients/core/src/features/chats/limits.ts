// The limits of this feature. Each name ends with its unit.

/** While a chat waits for its partner, a device looks this long after a change whether it has to join or to invite. */
export const CHAT_CHECK_DELAY_MS = 500;
/** If the servers have refused that, it waits at least this long before it tries again. */
export const CHAT_RETRY_MS = 60_000;
