// The limits of this feature. Each name ends with its unit.

/** An invite to the always-on device of the server is withdrawn if it has not joined by then. */
export const ANCHOR_JOIN_MS = 15_000;
/** Invites that such a device handles at once. It ignores further ones. */
export const ANCHOR_INVITES_PENDING_MAX = 16;
/** An always-on device repeats its offer, and an agent checks its disk limit, at least this often. */
export const ALWAYS_ON_CHECK_MS = 60_000;
/** An agent with a disk limit leaves this much of the disk to other programs. */
export const DISK_RESERVED_BYTES = 1_000_000_000;
