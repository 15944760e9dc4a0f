// The limits of the backup. Each name ends with its unit.

/** A record that is younger is left to its author, who is most likely uploading it. */
export const AUTHORS_TURN_MS = 5_000;
/** The same for a file. */
export const AUTHORS_FILE_TURN_MS = 10 * 60_000;
/** After a new record, a device looks within this time whether the backup has it. The times differ, so that few upload it. */
export const CHECK_PAUSES = { firstMs: 10_000, maxMs: 10_000 };
/** An open pool looks this often while it waits for a key or for room, and at the longest pause otherwise. */
export const LISTING_PAUSES = { firstMs: 4_000, maxMs: 30 * 60_000 };
/** A device that awaits a file lists the backup's files this often. The pauses begin anew whenever blocks have come. */
export const FILE_LISTING_PAUSES = { firstMs: 1_000, maxMs: LISTING_PAUSES.maxMs };
/** The mailbox takes over while a request with blocks has had no answer for this long. Such a request normally takes 2 seconds. */
export const UPLOAD_STALL_MS = 15_000;
/** After a refusal for lack of room, nothing of that kind is uploaded for this long. */
export const FULL_PAUSE_MS = 60_000;

/** Small items are merged once a stream has grown past a multiple of this. */
export const MERGED_RECORDS = 16;
/** A device that lacks more than this reads the ends of logs first. */
export const LONG_HISTORY_RECORDS = 256;
/** What it takes of each end. The first records have the names. */
export const FIRST_RECORDS = 8;
export const NEWEST_RECORDS = 32;
/** The devices whose ends it reads in one request, and in all. */
export const NEWEST_AT_ONCE_DEVICES = 6;
export const NEWEST_DEVICES = 24;
/** A pool without a backup asks for one at most this often. */
export const FOUND_EMPTY_MS = 24 * 3600 * 1000;
/** A device that lacks a key waits this long for it. It is less than the life of mail, which has its messages meanwhile. */
export const KEY_WAIT_MS = 20 * 24 * 3600 * 1000;
/** The streams that are compared with their survivors before some are dropped. */
export const DUPLICATES_AT_ONCE = 16;
/** [FILE-26] A pool settles offers once this many could be. With fewer, reading them all costs too little to matter. */
export const SETTLED_FILES_MIN = 128;
