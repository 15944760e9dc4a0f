// The limits of this feature. Each name ends with its unit.

/** A call rings for this long. */
export const RING_MS = 45_000;
/** A device rings for this many calls of one person within RINGS_PERIOD_MS. Accepting one starts the count again. */
export const RINGS_MAX = 5;
export const RINGS_PERIOD_MS = 3_600_000;
