// The limits for tracking a person's own devices. Each name ends with its unit.

/** A device tells the person's other devices this often that it is online. */
export const LAST_SEEN_INTERVAL_MS = 5 * 60_000;

/** A message advances the last-seen time of the device that wrote it only if that time grows by at least this much. */
export const WRITER_SEEN_STEP_MS = 24 * 3600 * 1000;
