// Defines the limits of the ringing feature. Each name ends with its unit.

/** A call rings for this long. */
export const RING_MS = 45_000;
/** A device rings for at most this many calls from one person within RINGS_PERIOD_MS. Accepting a call resets the count. */
export const RINGS_MAX = 5;
export const RINGS_PERIOD_MS = 3_600_000;
