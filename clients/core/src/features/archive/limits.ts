// The limits of this feature. Each name ends with its unit.

/** Links of all chains in one exported pool, which are read before its records. */
export const IMPORTED_LINK_BYTES_MAX = 128 * 1024 * 1024;
