// The limits of calendar events.

/** The title is short enough that the event's time, which follows it, is not cut off where the message is quoted. */
export const TITLE_BYTES_MAX = 128;
/** An event's location may be long, because links to online meetings have several hundred characters. */
export const PLACE_BYTES_MAX = 1_000;
export const NOTES_BYTES_MAX = 4_000;
/** The limit allows a weekly series to run for ten years. */
export const DATES_MAX = 530;
/**
 * This many of a person's newest edits of an event are remembered. The last one is not enough: if the person was not
 * allowed to write at that time, an earlier edit applies.
 */
export const EDITS_REMEMBERED = 16;
export const EVENT_DURATION_MAX_MS = 366 * 24 * 3600 * 1000;
/** An event without an end stays listed for this long after its start, because latecomers still need its location. */
export const LISTED_WITHOUT_END_MS = 6 * 3600 * 1000;
/** By default this many dates are listed. They fit into one response of the agent, even with the longest locations. */
export const DATES_LISTED = 100;
/** After sending a reminder for a date, a device waits at least this long, and at most twice as long, for the next. */
export const REMINDER_PAUSE_MS = 10 * 60_000;
/** Timers stand still while a phone sleeps, so the device checks at least this often whether a date has ended. */
export const END_CHECK_MS = 10 * 60_000;
