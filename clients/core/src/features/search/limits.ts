// The limits of the search, and of a jump to an old message.

/** Hits of a search, unless it asks for another number. */
export const SEARCH_HITS = 50;
/** Further words of a search are ignored. */
export const SEARCH_WORDS_MAX = 16;
/** How many older records one search may read from their stored summaries before it answers. */
export const SUMMARIZED_PER_SEARCH = 200_000;
/** The limit of one search for records that have no summary yet. */
export const RECORDS_PER_SEARCH = 5_000;
/** A jump reads this many messages before and after its target. Each step of scrolling from there reads as many more. */
export const ENTRIES_PER_JUMP = 100;
/** The texts leave the memory when nobody has searched for this time. */
export const SEARCH_INDEX_KEPT_MS = 15 * 60_000;
/** Each call opens at most this many sleeping pools, so that the first hits come soon. They stay open for the next query. */
export const SEARCH_WAKES_MAX = 16;
export const SEARCH_KEEPS_OPEN_MS = 2 * 60_000;
