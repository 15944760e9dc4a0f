// Defines the limits of a search and of a jump to an old message.

/** A search returns at most this many hits, unless the query sets its own limit. */
export const SEARCH_HITS = 50;
/** A search ignores any words beyond this number. */
export const SEARCH_WORDS_MAX = 16;
/** One search may add this many older records to the index from their stored summaries (time and searchable text). */
export const SUMMARIZED_PER_SEARCH = 200_000;
/** One search may read this many whole records, which is needed for those that have no stored summary yet. */
export const RECORDS_PER_SEARCH = 5_000;
/** A jump reads this many messages before and after its target. Each scrolling step from there reads the same number again. */
export const ENTRIES_PER_JUMP = 100;
/** The search index is dropped from memory when nobody has searched for this long. */
export const SEARCH_INDEX_KEPT_MS = 15 * 60_000;
/**
 * Each search opens at most this many sleeping pools, so that the first hits come soon. The pools stay open for the
 * next query.
 */
export const SEARCH_WAKES_MAX = 16;
export const SEARCH_KEEPS_OPEN_MS = 2 * 60_000;
