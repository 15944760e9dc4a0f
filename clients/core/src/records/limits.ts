// Defines the limits of the records layer. Each name ends with its unit.

/** Above this many buffered bytes on a control channel, no further history is sent. */
export const CONTROL_BUFFER_HIGH_BYTES = 256 * 1024;
export const VECTOR_DELAY_MS = 80;
/** If a log has not grown this long after a device was asked for it, the next device is asked too. */
export const WANT_TIMEOUT_MS = 1_000;
/** A device that has sent none of the records that it announced is asked again at this interval. */
export const SILENCE_CHECK_MS = 10_000;
/** Once a device has ignored this many requests for records that it announced, each ignored request is a strike. */
export const SILENT_CHECKS_MAX = 5;
/** At most this many frames of one peer wait to be verified. */
export const INBOX_FRAMES_MAX = 2_048;
/** At most this many frames of records are sent to a peer before the peer confirms the first frame. */
export const FRAMES_UNCONFIRMED_MAX = 128;
/** A peer that has not confirmed records within this time is assumed to have refused them. */
export const CONFIRMATION_TIMEOUT_MS = 5_000;
/** One device may ask another device for at most this many pages of different logs at once. */
export const PAGES_ASKED_MAX = 16;
/**
 * A device that has not sent a requested page within this time is not asked for more of the log. The time is long
 * because the device's channel may be slow.
 */
export const PAGE_TIMEOUT_MS = 30_000;
/**
 * A device stops fetching a log backwards from its newest record once it has this many early records. It still fetches
 * records that are added to the log later.
 */
export const EARLY_RECORDS_PER_LOG_MAX = 256;
/** A pool keeps about this many bytes of early records in memory. Above the limit, the device asks for no more early records. */
export const EARLY_BYTES_MAX = 8 * 1024 * 1024;
/**
 * A pool stores at most this many bytes of loose records (records after a gap) for each kind of log. Further loose
 * records are refused until gaps have closed.
 */
export const LOOSE_BYTES_MAX = 8 * 1024 * 1024;
/** One person's share of LOOSE_BYTES_MAX, which is enough for a few thousand messages. */
export const LOOSE_BYTES_PER_AUTHOR_MAX = 2 * 1024 * 1024;
/**
 * From this many consecutive records on, only the last signature is verified on arrival. For fewer records, verifying
 * all signatures costs less than storing the row that marks them as unverified.
 */
export const RUN_RECORDS_MIN = 8;
/** The maximum number of logs in a pool. Each device of each member has a log, and the logs of expired devices stay. */
export const RECORD_LOGS_MAX = 16_384;
/** This is ample. A device rarely starts another log: after its store was rolled back or its clock was ahead. */
export const RECORD_LOGS_PER_DEVICE_MAX = 64;

/**
 * At most this many bytes of record bodies are stored for each author, pool and day. A person who types all day writes
 * less than 1 MiB. Bodies over the limit are fetched again after a restart.
 */
export const BODY_BYTES_PER_DAY_MAX = 16 * 1024 * 1024;
/** The usage of BODY_BYTES_PER_DAY_MAX is tracked for at most this many pairs of author and day. */
export const BODY_DAYS_MAX = 10_000;
/** A device asks for at most this many missing bodies. */
export const MISSING_BODIES_MAX = 4_096;
/** The pause between two requests for missing bodies. */
export const BODIES_PAUSE_MS = 1_000;
/** A device that was asked for a body and stays silent for this long counts as lacking the body. */
export const BODIES_ANSWER_TIMEOUT_MS = 20_000;

/**
 * A removed device's log counts only up to a signed end. Later records are hidden, but stored for this long, because an
 * owner may move that end.
 */
export const HIDDEN_RECORDS_KEPT_MS = 30 * 24 * 3600 * 1000;

/** This many records of one log are read from the store at once. */
export const RECORDS_PER_READ = 100;
/** The size of a first, short read, for cases in which a few records may be enough. */
export const RECORDS_PER_SHORT_READ = 10;
/** The search stores one summary row for this many records of a log. If this changes, the rows need a new key name. */
export const RECORDS_PER_SUMMARY = 100;
