// Defines the limits and timings of live features. The limits of frames are in protocol/src/limits.ts.

/** A device repeats its announcement after this time. */
export const ANNOUNCEMENT_REPEAT_MS = 10_000;
/** A long-lived announcement's repeat interval doubles up to this time, so that an idle pool rarely wakes devices. */
export const ANNOUNCEMENT_REPEAT_MAX_MS = 120_000;
/** Changes within this time are announced together. */
export const ANNOUNCEMENT_PAUSE_MS = 500;
/**
 * An announcement whose time differs from this device's time by more than this amount is ignored, so that old
 * announcements cannot be replayed.
 */
export const ANNOUNCEMENT_SKEW_MS = 10 * 60_000;
/** At most this many valid announcements of one device are accepted per minute. */
export const ANNOUNCEMENTS_PER_MINUTE_MAX = 300;
/** After this many invalid announcements, a neighbour's announcements are ignored for the rest of the minute. */
export const FORGED_ANNOUNCEMENTS_MAX = 20;
/** At most this many announcements from one neighbour have their signatures checked at the same time. */
export const ANNOUNCEMENT_CHECKS_MAX = 256;
/** At most this many topics are remembered for one device. Topics that only newer versions know are passed on too. */
export const TOPICS_PER_DEVICE_MAX = 8;
