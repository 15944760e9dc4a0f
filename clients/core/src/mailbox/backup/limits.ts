// Defines the limits of the pool backup. Each name ends with its unit.

/** Other devices do not upload a record that is younger than this, because its author is most likely uploading it. */
export const AUTHORS_TURN_MS = 5_000;
/** Other devices do not upload a file that is younger than this, because its author is most likely uploading it. */
export const AUTHORS_FILE_TURN_MS = 10 * 60_000;
/**
 * Within this time after a new record, a device checks whether the backup has the record. The delay is random, so that
 * few devices upload the same record.
 */
export const CHECK_PAUSES = { firstMs: 10_000, maxMs: 10_000 };
/** An open pool lists the backup with these pauses while it waits for a key or for free space, and every `maxMs` otherwise. */
export const LISTING_PAUSES = { firstMs: 4_000, maxMs: 30 * 60_000 };
/** A device that awaits a file lists the backup's files with these pauses. The backoff is reset whenever blocks have arrived. */
export const FILE_LISTING_PAUSES = { firstMs: 1_000, maxMs: LISTING_PAUSES.maxMs };
/**
 * The mailbox takes over an upload once a request with blocks has had no answer for this long. Such a request normally
 * takes 2 seconds.
 */
export const UPLOAD_STALL_MS = 15_000;
/** After a refusal for lack of space, the refused kind of upload pauses for this long. */
export const FULL_PAUSE_MS = 60_000;

/** Small items are merged whenever a stream grows past a multiple of this many records. */
export const MERGED_RECORDS = 16;
/** A device that lacks more than this many records reads the beginning and the end of each log first. */
export const LONG_HISTORY_RECORDS = 256;
/**
 * The device reads this many records from the beginning and from the end of each log. The first records contain the
 * authors' names.
 */
export const FIRST_RECORDS = 8;
export const NEWEST_RECORDS = 32;
/** The log ends of NEWEST_AT_ONCE_DEVICES devices are read in one request, and those of NEWEST_DEVICES devices in all. */
export const NEWEST_AT_ONCE_DEVICES = 6;
export const NEWEST_DEVICES = 24;
/** A device that has found no backup for a pool checks again at most this often. */
export const FOUND_EMPTY_MS = 24 * 3600 * 1000;
/**
 * A device that lacks a key waits this long for it. The time is shorter than the lifetime of mail, because the mailbox
 * keeps the device's messages meanwhile.
 */
export const KEY_WAIT_MS = 20 * 24 * 3600 * 1000;
/** This many duplicate streams are compared with their surviving copies before any of them is dropped. */
export const DUPLICATES_AT_ONCE = 16;
/**
 * [FILE-26] A pool starts settling offers once this many offers qualify. With fewer offers, reading them all costs too
 * little to matter.
 */
export const SETTLED_FILES_MIN = 128;
