// The limits of this layer. Each name ends with its unit.

/** Newest entries of a pool that are read before the pool is shown. The others in its view are read afterwards. */
export const INITIAL_RECORDS = 100;
/** Where pools sleep, one that comes onto the screen has at least this many entries in its view. */
export const ENTRIES_ON_SCREEN_MIN = 500;
/** The most reads for INITIAL_RECORDS. Each finds at least the next older entry, even if every entry has another author. */
export const INITIAL_READS_MAX = 64;
/** The most entries that one view reports as late: newly arrived, but older than all that it shows. */
export const LATE_ENTRIES_MAX = 10_000;

/** The newest edits of a text that are shown beside the original. */
export const EDITS_KEPT_MAX = 20;
/** A device keeps this many replies, edits, reactions and pins in memory for each person and pool, and ignores more. */
export const RELATIONS_PER_PERSON_MAX = 200_000;
/** The part of a message that its answers show. */
export const QUOTE_CHARACTERS_MAX = 200;
/** Changes of a person's name for one pool that are shown. */
export const ALIASES_KEPT_MAX = 16;
/** Owners that a pool can require for an important message. */
export const CONFIRMATIONS_MAX = 10;
/** The longest limit on how long messages are kept. */
export const KEPT_DAYS_MAX = 3650;
/** A pool with such a limit looks for older messages this often. */
export const EXPIRY_CHECK_MS = 10 * 60_000;
/**
 * While records are on their way here, the check for expired messages is put off by this time, at most EXPIRY_PAUSES_MAX times.
 */
export const EXPIRY_PAUSE_MS = 2_000;
export const EXPIRY_PAUSES_MAX = 150;
/** The same for a mailbox or backup that is not read yet. It is less, because the device may simply be offline. */
export const EXPIRY_NAMESPACE_PAUSES_MAX = 20;

/** News of who has which messages is combined for this time. */
export const DELIVERY_DELAY_MS = 500;
/** Newest entries of a pool among which the person's waiting messages are counted. */
export const DELIVERY_ENTRIES_MAX = 200;

/** A device that was not heard of for this long may be lost, so it counts as no copy. It still gets everything. */
export const SILENT_DEVICE_MS = 90 * 24 * 3600 * 1000;
/** When a device was last heard of is noted in steps of this size, so that not every frame writes a row. */
export const HEARD_STEP_MS = 24 * 3600 * 1000;

/** A pool opens at least this often, so that its status in a mailbox is renewed and expired devices leave its view. */
export const SLEEP_MAX_MS = 14 * 24 * 3600 * 1000;
/** How often a sleeping pool with a time limit opens to delete what is older than its newest entries. */
export const EXPIRY_ASLEEP_MS = 3_600_000;
/** Headers that go along with a choice of records, to link them to the ends of their logs. Each has about 270 bytes. */
export const LINKING_HEADERS_MAX = 1_024;

/** People are warned once this share is used of a limit that time alone reaches. In a pool of forty, a year or more is left then. */
export const WORN_SHARE = 0.9;
