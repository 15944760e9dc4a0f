// The limits of this feature. Each name ends with its unit.

/** Links of all chains in one exported pool, which are read before its records. */
export const IMPORTED_CHAIN_ENTRY_BYTES_MAX = 128 * 1024 * 1024;
/** An export keeps this much of a pool from its first file for the other two. A longer history is read again for each. */
export const EXPORT_KEPT_BYTES_MAX = 48 * 1024 * 1024;
/** Records are imported in batches, because those of one part are spread over many logs, and each write waits for the disk. */
export const IMPORT_BATCH_BYTES = 384 * 1024;
