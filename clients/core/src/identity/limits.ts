// Defines the limits of the identity layer. Each name ends with its unit.

/** [USR-23] If a device adds new keys within this time of its expiry, they count as its renewal, not a new device. */
export const DEVICE_RENEWAL_MS = 30 * 24 * 3600 * 1000;

/** The node has this long to confirm that this device has left the pairing. */
export const PAIRING_LEAVE_MS = 2_000;
/** At most this many unread messages from the other device are queued during a pairing. */
export const PAIRING_BODIES_MAX = 16;

/** One fetch of a chain reads at most this many pages. A longer chain is refused. */
export const CHAIN_PAGES_MAX = 128;
export const CHAINS_AT_ONCE = 16;
