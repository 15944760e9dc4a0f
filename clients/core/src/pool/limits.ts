// Defines the limits of the pool layer. Each name ends with its unit.

/** This many of a pool's newest entries are read before the pool is shown. The other entries of its view are read afterwards. */
export const INITIAL_RECORDS = 100;
/** On platforms where pools sleep, a pool that comes onto the screen has at least this many entries in its view. */
export const ENTRIES_ON_SCREEN_MIN = 500;
/**
 * At most this many store reads are made to load the INITIAL_RECORDS. A read covers one device's log, so with many
 * authors it may add only one entry.
 */
export const INITIAL_READS_MAX = 64;
/**
 * One view reports at most this many late entries, which have newly arrived but are older than all entries that the
 * view shows.
 */
export const LATE_ENTRIES_MAX = 10_000;

/** This many of a text's newest edits are shown beside the original. */
export const EDITS_KEPT_MAX = 20;
/** A device keeps this many replies, edits, reactions and pins in memory for each person and pool, and ignores any more. */
export const RELATIONS_PER_PERSON_MAX = 200_000;
/** A reply quotes at most this many characters of the message that it answers. */
export const QUOTE_CHARACTERS_MAX = 200;
/** At most this many changes of a person's name for one pool are shown. */
export const ALIASES_KEPT_MAX = 16;
/** A pool can require at most this many owners to confirm an important message. */
export const CONFIRMATIONS_MAX = 10;
/** A pool's retention period for messages can be at most this many days. */
export const KEPT_DAYS_MAX = 3650;
/** A pool with a retention period checks for expired messages at this interval. */
export const EXPIRY_CHECK_MS = 10 * 60_000;
/**
 * While records are on their way to this device, the check for expired messages is postponed by this time, at most
 * EXPIRY_PAUSES_MAX times.
 */
export const EXPIRY_PAUSE_MS = 2_000;
export const EXPIRY_PAUSES_MAX = 150;
/**
 * While a mailbox or backup has not been read yet, the check for expired messages is postponed at most this many times.
 * This is less than EXPIRY_PAUSES_MAX, because the device may simply be offline.
 */
export const EXPIRY_NAMESPACE_PAUSES_MAX = 20;

/** Updates about who has which messages are batched for this time. */
export const DELIVERY_DELAY_MS = 500;
/** The user's undelivered messages are counted among this many of a pool's newest entries. */
export const DELIVERY_ENTRIES_MAX = 200;

/**
 * A device that has not been heard of for this long may be lost, so it does not count as storing a copy of a message or
 * file. It still remains a recipient of everything.
 */
export const SILENT_DEVICE_MS = 90 * 24 * 3600 * 1000;
/** The time at which a device was last heard of is recorded in steps of this size, so that not every frame writes a row. */
export const HEARD_STEP_MS = 24 * 3600 * 1000;

/** A sleeping pool wakes this often, to renew this device's status in the mailbox and to unlist expired devices. */
export const SLEEP_MAX_MS = 14 * 24 * 3600 * 1000;
/** A sleeping pool with a retention period wakes at this interval, to delete expired messages in its older history. */
export const EXPIRY_ASLEEP_MS = 3_600_000;
/**
 * A selection of records carries at most this many extra headers, which continue the hash links from those records to
 * the ends of their logs. Each header has about 270 bytes.
 */
export const LINKING_HEADERS_MAX = 1_024;

/**
 * A pool's chain and its number of logs only ever grow. Owners are warned once either reaches this share of its limit,
 * which leaves a pool of forty members a year or more.
 */
export const LIMIT_WARNING_SHARE = 0.9;
