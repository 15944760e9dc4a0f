// The limits of read receipts. Each name ends with its unit.

/** Read receipts are collected for this long, and then written as one `seen` record. */
export const SEEN_DELAY_MS = 2_000;
/** In pools with more members than this, only important messages are reported as seen. */
export const SEEN_MEMBERS_MAX = 32;
