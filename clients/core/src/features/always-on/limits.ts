// The limits of always-on devices. Each name ends with its unit.

/** An invite to the server's always-on device is withdrawn if the device has not joined within this time. */
export const ANCHOR_JOIN_MS = 15_000;
/** The server's always-on device handles at most this many invites at once, and ignores further invites. */
export const ANCHOR_INVITES_PENDING_MAX = 16;
/** At least this often, an always-on device repeats its offer to keep pools, and an agent checks its disk limit. */
export const ALWAYS_ON_CHECK_MS = 60_000;
/** An agent with a disk limit keeps this much of the disk free for other programs. */
export const DISK_RESERVED_BYTES = 1_000_000_000;
