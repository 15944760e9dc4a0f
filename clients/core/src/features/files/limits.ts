// The limits of files and of the file cache. Each name ends with its unit.

/** The cache is checked this long after it has grown. */
export const CACHE_CHECK_MS = 5_000;
/** A file stays in a full cache for this long after it was requested or read. */
export const CACHE_GRACE_MS = 600_000;
/** While the files that must stay use more than this multiple of the cache size, files are downloaded only on request. */
export const CACHE_FULL_TIMES = 2;
/** `lastCopies` lists at most this many files, oldest first. */
export const LAST_COPIES_LISTED_MAX = 1000;
/** Once a person has sent this many files to a pool within 24 hours, their further files are sent without a preview image. */
export const PREVIEW_IMAGES_PER_DAY_MAX = 500;
/**
 * Trimming the cache wakes all sleeping pools that have files. So it is postponed until the excess has changed by this
 * share of the cache size, or TRIM_DELAY_MAX_MS has passed.
 */
export const TRIM_AT_CHANGED_SHARE = 0.05;
export const TRIM_DELAY_MAX_MS = 3_600_000;
