// The limits of moderation. Each name ends with its unit.

/** A device that can prove another's misbehaviour waits this long, or up to twice as long, before reporting it. */
export const REPORT_DELAY_MS = 20_000;
/** In each pool, at most this many reports from one device about another device are read. */
export const REPORTS_PER_DEVICE_MAX = 32;
