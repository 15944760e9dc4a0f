/** With a title of this size, a quote still has the event's whole time. */
export const TITLE_BYTES_MAX = 128;
/** Links to online meetings have several hundred characters. */
export const PLACE_BYTES_MAX = 1_000;
export const NOTES_BYTES_MAX = 4_000;
/** Ten years of weeks. */
export const DATES_MAX = 530;
/** One person's newest plans of an event. Those written against the pool's rules must not push out the one that counts. */
export const PLANS_KEPT = 16;
export const LENGTH_MAX_MS = 366 * 24 * 3600 * 1000;
/** People still look for the place of an event without an end when they are late. */
export const LISTED_WITHOUT_END_MS = 6 * 3600 * 1000;
/** This many dates with the longest places fit into one answer of the agent. */
export const DATES_LISTED = 100;
/** A device sends no second reminder of a date for between once and twice this time. */
export const REMINDER_PAUSE_MS = 10 * 60_000;
/** Timers stand still while a phone sleeps, so the end of a date is looked for at least this often. */
export const END_CHECK_MS = 10 * 60_000;
