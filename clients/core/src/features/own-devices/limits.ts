// The limits of this feature. Each name ends with its unit.

/** How often a device notes for the person's other devices that it is online. */
export const LAST_SEEN_INTERVAL_MS = 5 * 60_000;

/** A message counts as a sign of its device only if it is this much newer than the last sign. */
export const WRITER_SEEN_STEP_MS = 24 * 3600 * 1000;
