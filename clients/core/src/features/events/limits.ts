// The limits of calendar events.

/** With a title of this size, a quote of the event's line still includes the whole time. */
export const TITLE_BYTES_MAX = 128;
/** A place may be long, because links to online meetings have several hundred characters. */
export const PLACE_BYTES_MAX = 1_000;
export const NOTES_BYTES_MAX = 4_000;
/** The limit allows a weekly series to run for ten years. */
export const DATES_MAX = 530;
/**
 * This many of one person's newest plans for an event are kept, so that plans written against the pool's rules do not
 * displace the valid plan.
 */
export const PLANS_KEPT = 16;
export const LENGTH_MAX_MS = 366 * 24 * 3600 * 1000;
/** An event without an end stays listed for this long after its start, because latecomers still need its place. */
export const LISTED_WITHOUT_END_MS = 6 * 3600 * 1000;
/** This many dates fit into one response of the agent, even with the longest places. */
export const DATES_LISTED = 100;
/** After a reminder for a date, a device sends no further reminder for between once and twice this time. */
export const REMINDER_PAUSE_MS = 10 * 60_000;
/** Timers stand still while a phone sleeps, so the device checks at least this often whether a date has ended. */
export const END_CHECK_MS = 10 * 60_000;
