// The limits of saving and restoring a person's data. Each name ends with its unit.

/** A person needs one more key pair after each revocation. */
export const PAIRS_MAX = 1_024;
/**
 * One passkey may need several key pairs, because it may give a different secret when used through a phone than on that
 * phone itself.
 */
export const OPENERS_PER_PASSKEY_MAX = 4;
export const OPENERS_MAX = 32;
/** A device remembers the result of the last prompt for at most this many passkeys. */
export const PASSKEY_TRIALS_MAX = 16;
/**
 * A passkey that gave no secret is not offered for this long. An update of the browser or password manager may add PRF
 * support later.
 */
export const NO_SECRET_LIFE_MS = 30 * 24 * 3600 * 1000;
/**
 * A changed value waits this long for further changes before it is saved. The delay is short, because people lock their
 * phones after two seconds.
 */
export const SAVE_DELAY_MS = 1_000;
/**
 * This longer delay applies to values that change often and can wait, and to values that another device has sent and is
 * saving itself.
 */
export const SLOW_SAVE_DELAY_MS = 10_000;
/**
 * Mail waits this long for its recipients' keys, and an empty device waits this long for its own keys before it reads a
 * mailbox namespace.
 */
export const LOOK_UP_WAIT_MS = 2_000;
/**
 * A device that cannot decrypt a keyring checks again after these pauses, because the device that added it is
 * encrypting a new keyring for it.
 */
export const LOCKED_PAUSES_MS = [1_000, 3_000, 10_000];
/**
 * At most this much of a pool's standing records (names, rules and push addresses) is saved. With padding, that still
 * fits into one item.
 */
export const STANDING_BYTES_MAX = 280 * 1024;
export const STANDING_RECORDS_MAX = 4_096;
/** The saved records of all pools share this much space. A new key briefly needs as much again, and the quota is 16 MiB. */
export const ALL_STANDING_BYTES_MAX = 6 * 1024 * 1024;
export const RECHECK_DELAY_MS = 30_000;
/** A device reads back what it has saved this often, because only a read shows that a listed item is damaged. */
export const READ_BACK_INTERVAL_MS = 24 * 3600 * 1000;
/**
 * A prepared push has about 4 KiB. With these limits, one pool's pushes fit into an item, and all pools share less than
 * 3 MiB in proportion to their members.
 */
export const POOL_PUSHES_MAX = 64;
export const ALL_PUSHES_MAX = 384;
/**
 * A new device waits this long to hear who is online before it wakes members. The wait is short, because people lock
 * their phones after two seconds.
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
