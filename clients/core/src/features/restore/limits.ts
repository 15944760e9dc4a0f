// The limits of saving and restoring a person's data. Each name ends with its unit.

/** A keyring has at most this many of the person's key pairs. Each revocation, such as of a device, adds one. */
export const PAIRS_MAX = 1_024;
/**
 * A passkey may need several key pairs to decrypt a keyring, one for each PRF secret. A phone's passkey may yield one
 * secret on the phone itself, and another when a computer uses it through the phone.
 */
export const OPENERS_PER_PASSKEY_MAX = 4;
export const OPENERS_MAX = 32;
/** A device remembers the result of the last prompt for at most this many passkeys. */
export const PASSKEY_TRIALS_MAX = 16;
/**
 * A passkey that returned no PRF secret is not suggested again for this long. By then an update of the browser or
 * password manager may have added PRF support.
 */
export const NO_SECRET_LIFE_MS = 30 * 24 * 3600 * 1000;
/**
 * Saving a changed value is debounced by this long. The delay is short, because a person may lock their phone within
 * two seconds, which suspends the page.
 */
export const SAVE_DELAY_MS = 1_000;
/**
 * This longer delay applies to values that change often and can wait, and to values that another device has sent and is
 * saving itself.
 */
export const SLOW_SAVE_DELAY_MS = 10_000;
/**
 * The timeout for fetching people's keys from the backup: the recipients' keys before an upload to the mailbox, and
 * the person's own keys before a new device reads the mailbox.
 */
export const LOOK_UP_WAIT_MS = 2_000;
/**
 * A new device that cannot decrypt the keyring retries after these pauses, because the device that paired with it may
 * still be writing a keyring that it can decrypt.
 */
export const LOCKED_PAUSES_MS = [1_000, 3_000, 10_000];
/**
 * At most this many bytes are saved of the records that stay in force in a pool: names, settings and push addresses.
 * With padding, that still fits into one mailbox item.
 */
export const STANDING_BYTES_MAX = 280 * 1024;
export const STANDING_RECORDS_MAX = 4_096;
/**
 * The saved records of all pools share this much space. It is under half of the 16 MiB quota, because after a key
 * change the old and the new copies briefly exist together.
 */
export const ALL_STANDING_BYTES_MAX = 6 * 1024 * 1024;
export const RECHECK_DELAY_MS = 30_000;
/** A device downloads what it has saved this often, because the server's listing does not reveal damaged items. */
export const READ_BACK_INTERVAL_MS = 24 * 3600 * 1000;
/**
 * These limits are for the pushes that are prepared for a new device to send, of about 4 KiB each. One pool's pushes
 * fit into one mailbox item. All pools together use under 3 MiB, divided in proportion to their members.
 */
export const POOL_PUSHES_MAX = 64;
export const ALL_PUSHES_MAX = 384;
/**
 * A new device waits this long for the list of online devices before it wakes members with a push. The wait is short,
 * because a person may lock their phone within two seconds, which suspends the page.
 */
export const ONLINE_LIST_WAIT_MS = 500;
/**
 * To find the newest message for a pool's row in the list, a new device reads this many records from the end of
 * NEWEST_STREAMS_READ logs.
 */
export const NEWEST_RECORDS_READ = 8;
export const NEWEST_STREAMS_READ = 16;
export const NEWEST_CHARACTERS_MAX = 200;
export const NEWEST_AT_ONCE_POOLS = 16;
/** A new device delays opening its pools for at most this long while it reads their newest messages for the list. */
export const NEWEST_WAIT_MAX_MS = 10_000;
