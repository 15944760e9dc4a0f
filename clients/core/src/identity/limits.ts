// The limits of this layer. Each name ends with its unit.

/** [USR-23] New keys are a renewal if the keys that add them expire within this time. */
export const DEVICE_RENEWAL_MS = 30 * 24 * 3600 * 1000;

/** How long the node may take to confirm that this device left the pairing. */
export const PAIRING_LEAVE_MS = 2_000;
/** Messages of the other device that are queued until they are read. */
export const PAIRING_BODIES_MAX = 16;

/** Pages that one fetch of a chain reads at most. A longer chain is refused. */
export const CHAIN_PAGES_MAX = 128;
export const CHAINS_AT_ONCE = 16;
