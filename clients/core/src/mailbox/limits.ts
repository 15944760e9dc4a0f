// Defines the limits of the mailbox layer. Each name ends with its unit.

const DAY_MS = 24 * 3600 * 1000;

/** Mailbox keys are rotated at this age, so that a device whose sign-in has expired cannot go on reading new mail. */
export const KEY_ROTATION_MS = 30 * DAY_MS;
/**
 * Only the newest this many keys from each account are used. A new key is needed after each removal, and whenever a
 * member joins from whom the history is hidden.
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
 * In each stream, this device tries only this many of the newest keys wrapped for it. Each attempt costs a key
 * exchange, and a member could upload any number of invalid ones.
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
 * A device publishes what it has as a "status" in the mailbox. It updates the status this long after receiving records
 * directly from a peer, and at once after fetching records from the mailbox.
 */
export const STATUS_DELAY_MS = 10_000;
/** An unchanged status is written again at this age, before the mailbox lets it expire. */
export const STATUS_RENEWAL_MS = 15 * DAY_MS;
export const STATUS_LOGS_MAX = 8_192;
/**
 * This long after a device's keys have expired, its logs count as old, and statuses only summarise them. By then, every
 * device in use has been online since the logs were last written.
 */
export const OLD_LOG_MS = 90 * DAY_MS;
/** The cutoff for old logs moves in steps of this size, so that most statuses summarise the same logs. */
export const OLD_LOGS_STEP_MS = 30 * DAY_MS;
export const STATUS_FILES_MAX = 512;
/** One status names at most this many contradicting records, and at most this many logs or files whose items did not decrypt. */
export const STATUS_FAULTS_MAX = 64;

/**
 * [BOX-8] If a device asks for a key again, up to this many accounts wrap the key for it, and after that only owners.
 * One account is too few, as its wrapped key may be invalid. If all did, each pair of members would need a stream.
 */
export const WRAPPING_ACCOUNTS = 2;
/**
 * In larger pools, some uploads to the backup wait, to avoid creating a key and a copy of all record headers for each
 * new member. With up to this many members, those cost so little that nothing waits.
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
 * At most this many deletions are queued while the mailbox is unreachable. If there are more, the device instead drops
 * all records and files in the mailbox that it has the right to drop.
 */
export const DUE_DROPS_MAX = 1_024;

/** These are the most blocks in one `put` and in one `read`. Requests start with one block, and grow while they are quick. */
export const PUT_BLOCKS_MAX = 7;
export const READ_BLOCKS_MAX = 15;
export const POINTERS_AT_ONCE = 64;
/**
 * Each file in the backup needs a pointer in the mailbox, and finding the missing pointers scans all files. While a
 * large batch of files is uploaded to the backup, that scan runs only about this many times.
 */
export const POINTER_SCANS_MAX = 16;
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
 * A file goes to the backup if possible, which is known only once the backup has been read. If that takes longer than
 * this, the upload starts to the mailbox instead.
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
/** An owner resends the same on/off setting at most this often, so that two owners who disagree do not flap it. */
export const SWITCH_PAUSE_MS = 10 * 60_000;
/** The view reports for this long that the mailbox has lost something or had no space. */
export const ERROR_SHOWN_MS = 60_000;
/**
 * A mailbox item expires with its oldest message. A newer message is therefore put into the same item only if it still
 * gets at least this fraction of its own lifetime.
 */
export const ITEM_LIFE_SHARE_MIN = 0.95;
/** For this long after a device has learnt of a deletion or a new setting, items that vanish are not reported as lost. */
export const DELETION_EXPLAINS_MS = 60_000;
/**
 * [ENC-3] Limits the number of arrays and maps in an answer. The listing of a full namespace has two for each stream,
 * and one for each of its 200,000 items.
 */
export const ANSWER_CONTAINERS_MAX = 262_144;

/** Before removing a device or member, the remover spends at most this long fetching their records from the servers. */
export const CATCH_UP_MS = 5_000;

/**
 * With at least MANY_POOLS pools, a device that has just signed in postpones other work until it has the pools' newest
 * messages, for at most TURN_WAIT_MAX_MS.
 */
export const MANY_POOLS = 8;
export const TURN_WAIT_MAX_MS = 30_000;
export const TURN_CHECK_MS = 200;
