// The limits and times of what happens live. Those of frames are in protocol/src/limits.ts.

/** A device repeats its announcement after this time. */
export const ANNOUNCEMENT_REPEAT_MS = 10_000;
/** For a lasting announcement, the pause doubles up to this time, so that an idle pool does not wake all its devices. */
export const ANNOUNCEMENT_REPEAT_MAX_MS = 120_000;
/** Changes within this time are announced together. */
export const ANNOUNCEMENT_PAUSE_MS = 500;
/** An announcement whose time differs by more from this device's is ignored, so that old ones cannot be replayed. */
export const ANNOUNCEMENT_SKEW_MS = 10 * 60_000;
/** Valid announcements of one device that count in a minute. */
export const ANNOUNCEMENTS_PER_MINUTE_MAX = 300;
/** After this many invalid announcements, a neighbour's announcements are ignored for the rest of the minute. */
export const FORGED_ANNOUNCEMENTS_MAX = 20;
/** Announcements of one neighbour whose signatures are being checked at once. */
export const ANNOUNCEMENT_CHECKS_MAX = 256;
/** Topics of one device that are remembered. Those of newer versions are passed on too. */
export const TOPICS_PER_DEVICE_MAX = 8;
