// The limits for tracking a person's own devices. Each name ends with its unit.

/** A device tells the person's other devices this often that it is online. */
export const LAST_SEEN_INTERVAL_MS = 5 * 60_000;

/** A message updates its device's last-seen time only if the message is this much newer than that time. */
export const WRITER_SEEN_STEP_MS = 24 * 3600 * 1000;
