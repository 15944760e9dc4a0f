// The limits of this layer. Each name ends with its unit.

/** A device gets new keys once its old ones expire within this time, which is 60 days after it was added. */
export const DEVICE_RENEWAL_MS = 30 * 24 * 3600 * 1000;

/** How long the node may take to confirm that this device left the pairing. */
export const PAIRING_LEAVE_MS = 2_000;
/** Messages of the other device that are queued until they are read. */
export const PAIRING_BODIES_MAX = 16;

/** Pages that one fetch of a chain reads at most. A longer chain is refused. */
export const CHAIN_PAGES_MAX = 128;
export const CHAINS_AT_ONCE = 16;
