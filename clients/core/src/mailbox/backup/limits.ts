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
/** The backoff for polling the backup while waiting for a key or free space. Otherwise it is polled every `maxMs`. */
export const LISTING_PAUSES = { firstMs: 4_000, maxMs: 30 * 60_000 };
/** A device that awaits a file lists the backup's files with these pauses. The backoff is reset whenever blocks have arrived. */
export const FILE_LISTING_PAUSES = { firstMs: 1_000, maxMs: LISTING_PAUSES.maxMs };
/**
 * If the backup has not answered an upload of file blocks for this long, the file goes to the mailbox instead. Such a
 * request normally takes 2 seconds.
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
/** The newest records are fetched first for at most NEWEST_DEVICES devices, NEWEST_AT_ONCE_DEVICES per request. */
export const NEWEST_AT_ONCE_DEVICES = 6;
export const NEWEST_DEVICES = 24;
/** A device that has found no backup for a pool checks again at most this often. */
export const NO_BACKUP_RECHECK_MS = 24 * 3600 * 1000;
/**
 * A device that lacks a backup key holds back its uploads for at most this long. Meanwhile its messages may be only in
 * the mailbox, so the wait must end before they expire there.
 */
export const KEY_WAIT_MS = 20 * 24 * 3600 * 1000;
/** This many duplicate streams are compared with their surviving copies before any of them is dropped. */
export const DUPLICATES_AT_ONCE = 16;
/**
 * [FILE-26] A pool skips loading old, finished ("settled") file offers only once it has this many. With fewer, loading
 * them all is cheap.
 */
export const SETTLED_FILES_MIN = 128;
