// Defines the limits of the mailbox layer. Each name ends with its unit.

const DAY_MS = 24 * 3600 * 1000;

/** A key is no longer used for encryption after this time, because an expired device still has its keys. */
export const KEY_ENCRYPTS_MS = 30 * DAY_MS;
/**
 * At most this many keys created by one account are unwrapped and wrapped for others. A new key is needed after each
 * removal, and after each join of a late member.
 */
export const KEYS_PER_ACCOUNT_MAX = 32;
/** A backup allows more keys per account than KEYS_PER_ACCOUNT_MAX, because its keys never expire. */
export const BACKUP_KEYS_PER_ACCOUNT_MAX = 2_048;
export const WRAPPED_KEYS_PER_ITEM_MAX = 1024;
/** Limits the size of a namespace's stored listing, which may have 250,000 files. */
export const STORED_NAMESPACE_BYTES_MAX = 128 * 1024 * 1024;
/** Limits the number of streams of one stored key, and the number of devices in each of those streams. */
export const STORED_WRAPPED_KEYS_MAX = 65_536;
/**
 * Only this many of the newest wrapped keys for this device are tried in each stream. Each attempt costs a key
 * exchange, and the wrapped key may be junk.
 */
export const WRAPPED_KEYS_TRIED_MAX = 4;
/** A chain that was refreshed within this time is not refreshed again before a key is wrapped. */
export const CHAIN_FRESH_MS = 10_000;
export const CHAINS_AT_ONCE_MAX = 16;

/** While all devices seem to be online, they have this long to confirm a record before the record is uploaded to the mailbox. */
export const CONFIRMATION_WAIT_MS = 1_000;
/** A record that is not a message waits this long for further records, so that they share a request. */
export const GATHER_MS = 200;
/**
 * Records that arrived directly update this device's status after this delay. Records that came through the mailbox
 * update the status at once.
 */
export const STATUS_DELAY_MS = 10_000;
/** An unchanged status is written again at this age, before the mailbox lets it expire. */
export const STATUS_RENEWAL_MS = 15 * DAY_MS;
export const STATUS_LOGS_MAX = 8_192;
/**
 * A log counts as old this long after its keys have expired. By then, every device in use has been online since the log
 * was written.
 */
export const OLD_LOG_MS = 90 * DAY_MS;
/** The cutoff for old logs moves in steps of this size, so that most statuses summarise the same logs. */
export const OLD_LOGS_STEP_MS = 30 * DAY_MS;
export const STATUS_FILES_MAX = 512;
/** One status names at most this many contradicting records, and at most this many logs or files whose items did not decrypt. */
export const STATUS_FAULTS_MAX = 64;

/**
 * [BOX-8] Once this many accounts have wrapped a key for a device, only owners answer that device's status. A single
 * wrapped key may be junk, but an answer from everybody would need a stream for each pair of members.
 */
export const WRAPPING_ACCOUNTS = 2;
/**
 * In a pool with up to this many members, a new member's own key and another copy of all headers cost so little that
 * the backup does not wait to avoid them.
 */
export const FEW_MEMBERS = 8;
/**
 * Reading all wrapped keys or all statuses of a namespace may use this many requests. A lying mailbox could otherwise
 * offer further pages without end.
 */
export const READ_PAGES_MAX = 128;
/** Opening a pool keeps at most this many bytes of wrapped keys and statuses in memory, and adds them to the stored listing. */
export const READ_AHEAD_BYTES_MAX = 16 * 1024 * 1024;
/** This many fetched records are verified and stored together. Each batch costs a disk write and a new view. */
export const RECORDS_STORED_AT_ONCE = 512;
/** No further record is added to an item above this size. */
export const RECORD_ITEM_BYTES = 192 * 1024;
/** No further item is added to a request above this size, so that a new message never waits long behind history. */
export const RECORD_PUT_BYTES = 512 * 1024;
/**
 * A device uploads the same record or block at most this many times a day, because a full mailbox would evict it again
 * and again.
 */
export const UPLOADS_MAX = 3;
export const UPLOADS_COUNTED_MS = DAY_MS;
/**
 * At most this many retractions wait for the mailbox to be reachable. Above this number, the device drops all items
 * that it may drop.
 */
export const DUE_DROPS_MAX = 1_024;

/** These are the most blocks in one `put` and in one `read`. Requests start with one block, and grow while they are quick. */
export const PUT_BLOCKS_MAX = 7;
export const READ_BLOCKS_MAX = 15;
export const POINTERS_AT_ONCE = 64;
/** Finding the due pointers scans all offers. While the backup receives many files, only this many scans are made. */
export const MAIL_PASSES_MAX = 16;
export const QUICK_REQUEST_MS = 2_000;
/** File changes are handled after this delay, because a file changes many times a second during a transfer. */
export const FILES_DELAY_MS = 100;
/** A file's author checks this often whether a recipient who lacks the file has gone offline. */
export const RECIPIENTS_CHECK_MS = 5_000;
/**
 * [BOX-26] A device that could upload a file waits this long for each device that goes before it. A request with blocks
 * takes 2 seconds.
 */
export const HELPER_TURN_MS = 5_000;
/**
 * A file waits this long for the first read of the backup. After that, the file is uploaded to the mailbox until the
 * read has finished.
 */
export const BACKUP_WAIT_MS = 5_000;

/** Tickets are renewed at this age, two minutes before they expire. */
export const TICKET_RENEWAL_MS = 8 * 60_000;
export const REQUEST_TIMEOUT_MS = 15_000;
/** This timeout allows for a request or an answer of several MiB on a slow connection. */
export const TRANSFER_TIMEOUT_MS = 120_000;
/**
 * An upload's timeout is computed from this minimum speed, so that a small message does not wait minutes for a machine
 * that has died.
 */
export const UPLOAD_BYTES_PER_MS_MIN = 2;
/** Two `wait` requests start at least this far apart, whatever the mailbox answers. */
export const WAIT_PAUSE_MS = 250;
/** A device asks this often whether its servers have a mailbox, how full the mailbox is, and how large a file may be. */
export const INFO_RENEWAL_MS = 15 * 60_000;
export const RETRY_PAUSES = { firstMs: 1_000, maxMs: 60_000 };
/** Two owners who disagree about the newest setting send the on/off switch at most this often. */
export const SWITCH_PAUSE_MS = 10 * 60_000;
/** The view reports for this long that the mailbox has lost something or had no space. */
export const ERROR_SHOWN_MS = 60_000;
/**
 * A message shares an item with older messages only if the item still lasts for this fraction of the message's own
 * lifetime in the mailbox.
 */
export const ITEM_LIFE_SHARE_MIN = 0.95;
/** For this long after a device has learnt of a deletion or a new setting, items that vanish are not reported as lost. */
export const DELETION_EXPLAINS_MS = 60_000;
/**
 * [ENC-3] Limits the number of arrays and maps in an answer. The listing of a full namespace has two for each stream,
 * and one for each of its 200,000 items.
 */
export const ANSWER_CONTAINERS_MAX = 262_144;

/** A removal waits this long for records that the removed device or member has uploaded to the servers. */
export const CATCH_UP_MS = 5_000;

/**
 * With at least MANY_POOLS pools, a device that has just signed in postpones other work until it has the pools' newest
 * messages, for at most TURN_WAIT_MAX_MS.
 */
export const MANY_POOLS = 8;
export const TURN_WAIT_MAX_MS = 30_000;
export const TURN_CHECK_MS = 200;
