// The limits of this feature. Each name ends with its unit.

/** A device that has found a proof against another waits between this and twice this time before it reports it. */
export const REPORT_DELAY_MS = 20_000;
/** Reports of one device about another that are read in a pool. */
export const REPORTS_PER_DEVICE_MAX = 32;
