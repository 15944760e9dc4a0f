// The limits of this feature. Each name ends with its unit.

/** How often a device notes for the person's other devices that it is online. */
export const LAST_SEEN_INTERVAL_MS = 5 * 60_000;
