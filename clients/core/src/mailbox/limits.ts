// The limits of this layer. Each name ends with its unit.

const DAY_MS = 24 * 3600 * 1000;

/** A device that has expired still has its keys, so a key stops sealing after this time. */
export const KEY_ENCRYPTS_MS = 30 * DAY_MS;
/** Keys of one account that are opened and granted. One is needed after each removal, and after each join of a late member. */
export const KEYS_PER_ACCOUNT_MAX = 32;
/** The same in a backup, whose keys never end. */
export const BACKUP_KEYS_PER_ACCOUNT_MAX = 2_048;
export const WRAPPED_KEYS_PER_ITEM_MAX = 1024;
/** The stored listing of a box, which may have 250,000 files. */
export const STORED_NAMESPACE_BYTES_MAX = 128 * 1024 * 1024;
/** Streams of one stored key, and devices in one of them. */
export const STORED_WRAPPED_KEYS_MAX = 65_536;
/** The newest grants for this device that are tried in each stream. Each costs a key exchange, and may be junk. */
export const WRAPPED_KEYS_TRIED_MAX = 4;
/** A chain that was read this recently is not read again before a grant. */
export const CHAIN_FRESH_MS = 10_000;
export const CHAINS_AT_ONCE_MAX = 16;

/** While all devices seem online, they have this long to confirm a record before it goes to the mailbox. */
export const CONFIRMATION_WAIT_MS = 1_000;
/** A record that is no message waits this long for others, so that they share a request. */
export const GATHER_MS = 200;
/** What has come directly changes the status after this time. What has come through the mailbox changes it at once. */
export const STATUS_DELAY_MS = 10_000;
/** An unchanged status is written again at this age, before the mailbox ends it. */
export const STATUS_RENEWAL_MS = 15 * DAY_MS;
export const STATUS_LOGS_MAX = 8_192;
/** A log is old this long after its keys have expired. Each device in use has been online since it was written. */
export const OLD_LOG_MS = 90 * DAY_MS;
/** Logs become old in steps, so that most statuses sum up the same ones. */
export const OLD_LOGS_STEP_MS = 30 * DAY_MS;
export const STATUS_FILES_MAX = 512;
/** Contradicting records, and logs or files whose items did not open, in one status. */
export const STATUS_FAULTS_MAX = 64;

/**
 * [BOX-8] Once so many accounts have granted a key to a device, only owners answer its status. One grant may be junk, but an
 * answer from everybody would take a stream for each pair of members.
 */
export const WRAPPING_ACCOUNTS = 2;
/** In a pool of up to this size, a newcomer's key and a further copy of all headers cost so little that the backup waits for neither. */
export const FEW_MEMBERS = 8;
/** Requests for all grants or all statuses of a box. A lying mailbox could offer further pages without end. */
export const READ_PAGES_MAX = 128;
/** Grants and statuses that one opening keeps in memory, and adds to the stored listing. */
export const READ_AHEAD_BYTES_MAX = 16 * 1024 * 1024;
/** Fetched records that are verified and stored together. Each such batch costs a write to the disk, and a new view. */
export const RECORDS_STORED_AT_ONCE = 512;
/** An item takes no further record above this size. */
export const RECORD_ITEM_BYTES = 192 * 1024;
/** A request takes no further item above this size, so that a new message never waits long behind history. */
export const RECORD_PUT_BYTES = 512 * 1024;
/** How often a device uploads the same record or block in one day. A full mailbox would evict it again and again. */
export const UPLOADS_MAX = 3;
export const UPLOADS_COUNTED_MS = DAY_MS;
/** Retractions that wait until the mailbox is reached. Above this, all that this device may drop is dropped. */
export const DUE_DROPS_MAX = 1_024;

/** Blocks in one `put` and in one `read`. Requests begin with one block, and grow while they are quick. */
export const PUT_BLOCKS_MAX = 7;
export const READ_BLOCKS_MAX = 15;
export const POINTERS_AT_ONCE = 64;
/** Finding the due pointers takes a pass over all offers. While the backup gets many files, only this many passes are made. */
export const MAIL_PASSES_MAX = 16;
export const QUICK_REQUEST_MS = 2_000;
/** Files change many times a second while they move. */
export const FILES_DELAY_MS = 100;
/** How often the author looks whether a recipient who lacks a file has gone away. */
export const RECIPIENTS_CHECK_MS = 5_000;
/** [BOX-26] A device that may upload a file waits this long for each one that goes first. A request with blocks takes 2 seconds. */
export const HELPER_TURN_MS = 5_000;
/** A file waits this long for the first read of the backup, and then goes to the mailbox until that read has ended. */
export const BACKUP_WAIT_MS = 5_000;

/** Tickets are renewed at this age, two minutes before they end. */
export const TICKET_RENEWAL_MS = 8 * 60_000;
export const REQUEST_TIMEOUT_MS = 15_000;
/** For a request or an answer of some MiB, on a slow line. */
export const TRANSFER_TIMEOUT_MS = 120_000;
/** A small upload gets less time, so that a message does not wait minutes for a machine that has died. */
export const UPLOAD_BYTES_PER_MS_MIN = 2;
/** The least time between the starts of two `wait` requests, whatever the mailbox answers. */
export const WAIT_PAUSE_MS = 250;
/** How often a device asks whether its servers have a mailbox, how full it is, and how large a file may be. */
export const INFO_RENEWAL_MS = 15 * 60_000;
export const RETRY_PAUSES = { firstMs: 1_000, maxMs: 60_000 };
/** Two owners who disagree about the newest setting send the switch at most this often. */
export const SWITCH_PAUSE_MS = 10 * 60_000;
/** How long the view tells that the mailbox has lost something, or had no room. */
export const ERROR_SHOWN_MS = 60_000;
/** A message shares an item only with older ones that leave it this much of its time in the box. */
export const ITEM_LIFE_SHARE_MIN = 0.95;
/** For this long after a device has learned of a deletion or a new setting, items that vanish are not called lost. */
export const DELETION_EXPLAINS_MS = 60_000;
/** [ENC-3] Arrays and maps in an answer. A full box lists two for each of its streams, and one for each of its 200,000 items. */
export const ANSWER_CONTAINERS_MAX = 262_144;

/** How long a removal waits for records that the removed has left elsewhere. */
export const CATCH_UP_MS = 5_000;

/** With this many pools, a device that has just signed in puts other work off for their newest messages, at most this long. */
export const MANY_POOLS = 8;
export const TURN_WAIT_MAX_MS = 30_000;
export const TURN_CHECK_MS = 200;
