// The limits of this feature. Each name ends with its unit.

/** The cache is checked this long after it has grown. */
export const CACHE_CHECK_MS = 5_000;
/** A file stays in a full cache for this long after it was requested or read. */
export const CACHE_GRACE_MS = 600_000;
/** Files come only on request while those that must stay take more than this many times the size of the cache. */
export const CACHE_FULL_TIMES = 2;
/** `lastCopies` lists the oldest ones. */
export const LAST_COPIES_LISTED_MAX = 1000;
/** A person's further files in a pool within 24 hours travel without the image of their preview. */
export const PREVIEW_IMAGES_PER_DAY_MAX = 500;
/** Trimming opens all sleeping pools that have files. So it waits until the cache has changed by this share, or for this time. */
export const CACHE_WAKES_AT_SHARE = 0.05;
export const CACHE_WAKES_AFTER_MS = 3_600_000;
