// The limits of exports and imports. Each name ends with its unit.

/** The chain entries of one exported pool are buffered before its records are imported, so their total size is limited. */
export const IMPORTED_CHAIN_ENTRY_BYTES_MAX = 128 * 1024 * 1024;
/**
 * An export writes a pool's history to three files. While writing the first, it caches up to this much of the history
 * for the other two. A longer history is read again for each file.
 */
export const EXPORT_CACHE_BYTES_MAX = 48 * 1024 * 1024;
/**
 * Records are imported in batches of this size. Consecutive records in an export belong to many different logs, so
 * small batches would cause many small writes, each of which waits for the disk.
 */
export const IMPORT_BATCH_BYTES = 384 * 1024;
