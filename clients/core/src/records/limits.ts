// The limits of this layer. Each name ends with its unit.

/** Above this many buffered bytes on a control channel, no further history is sent. */
export const CONTROL_BUFFER_HIGH_BYTES = 256 * 1024;
export const VECTOR_DELAY_MS = 80;
/** If a log has not grown this long after a device was asked for it, the next device is asked too. */
export const WANT_TIMEOUT_MS = 1_000;
/** A device that has sent none of the records that it announced is asked again this often. */
export const SILENCE_CHECK_MS = 10_000;
/** Once a device has left this many of those checks unanswered, each is a strike. */
export const SILENT_CHECKS_MAX = 5;
/** Frames of one peer that wait to be verified. */
export const INBOX_FRAMES_MAX = 2_048;
/** Frames of records that may be sent to a peer before it confirms the first of them. */
export const FRAMES_UNCONFIRMED_MAX = 128;
/** A peer that has not confirmed by then is assumed to have refused the records. */
export const CONFIRMATION_TIMEOUT_MS = 5_000;
/** Pages of different logs that one device may ask another for at once. */
export const PAGES_ASKED_MAX = 16;
/** A device that has not sent a page by then is not asked for more of the log. Its channel may be slow. */
export const PAGE_TIMEOUT_MS = 30_000;
/** Early records of one log that a device asks for before it has the older records. Newer records are requested regardless. */
export const EARLY_RECORDS_PER_LOG_MAX = 256;
/** Bytes of early records in memory, for each pool. Above this, the device asks for no more. */
export const EARLY_BYTES_MAX = 8 * 1024 * 1024;
/** Bytes of loose records in a pool, for each kind of log. Further ones are refused until gaps have closed. */
export const LOOSE_BYTES_MAX = 8 * 1024 * 1024;
/** One person's share of that, which is enough for some thousand messages. */
export const LOOSE_BYTES_PER_AUTHOR_MAX = 2 * 1024 * 1024;
/** Fewer records are verified one by one, which costs less than the row that notes them as unverified. */
export const RUN_RECORDS_MIN = 8;
/** Logs per pool. Each device of each member has one, and logs of expired devices stay. */
export const RECORD_LOGS_MAX = 16_384;
/** A device starts another log only after its store was rolled back or its clock was far ahead. */
export const RECORD_LOGS_PER_DEVICE_MAX = 64;

/**
 * Bytes of record bodies that are stored for each author, pool and day. A person who types all day writes less than 1 MiB.
 * Other bodies are fetched again after a restart.
 */
export const BODY_BYTES_PER_DAY_MAX = 16 * 1024 * 1024;
/** Authors and days whose stored bytes are remembered. */
export const BODY_DAYS_MAX = 10_000;
/** Missing bodies that are asked for. */
export const MISSING_BODIES_MAX = 4_096;
/** Pause between two questions for missing bodies. */
export const BODIES_PAUSE_MS = 1_000;
/** A device that was asked for a body and stays silent for so long counts as lacking it. */
export const BODIES_ANSWER_MS = 20_000;

/** How long the store keeps records after the end of a log, which an owner may correct. */
export const HIDDEN_RECORDS_KEPT_MS = 30 * 24 * 3600 * 1000;

/** Records of one log that are read from the store at once. */
export const RECORDS_PER_READ = 100;
/** The size of a first, short read, for cases in which a few records may be enough. */
export const RECORDS_PER_SHORT_READ = 10;
/** Records of one log that one row summarizes for the search. Rows of another size need another name. */
export const RECORDS_PER_SUMMARY = 100;
