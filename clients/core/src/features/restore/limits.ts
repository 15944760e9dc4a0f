// The limits of this feature. Each name ends with its unit.

/** A person needs one more after each ending. */
export const PAIRS_MAX = 1_024;
/** A passkey may give another secret through a phone than on that phone. */
export const OPENERS_PER_PASSKEY_MAX = 4;
export const OPENERS_MAX = 32;
/** The passkeys about which a device remembers what their last prompt has shown. */
export const TRIALS_MAX = 16;
/** A passkey that gave no secret is not offered for this long. An update of the browser or password manager may bring the function. */
export const NO_SECRET_LIFE_MS = 30 * 24 * 3600 * 1000;
/** A changed value waits this long for others. People lock their phones after two seconds. */
export const SAVE_DELAY_MS = 1_000;
/** The same for what changes often and can wait, or what another device has sent and is saving itself. */
export const SLOW_SAVE_DELAY_MS = 10_000;
/** Mail waits this long for the keys of its recipients, and an empty device for its own before it reads a box. */
export const LOOK_UP_WAIT_MS = 2_000;
/** A device that cannot open a ring looks again after these pauses, since the device that has added it is sealing one. */
export const LOCKED_PAUSES_MS = [1_000, 3_000, 10_000];
/** Of a pool's standing records, this much is kept. With padding, it fits into an item. */
export const STANDING_BYTES_MAX = 280 * 1024;
export const STANDING_RECORDS_MAX = 4_096;
/** All pools share this much. A new key needs as much again for a moment, and the allowance is 16 MiB. */
export const ALL_STANDING_BYTES_MAX = 6 * 1024 * 1024;
export const RECHECK_DELAY_MS = 30_000;
/** How often a device reads back what it has saved. Only a read shows that a listed item is damaged. */
export const READ_BACK_INTERVAL_MS = 24 * 3600 * 1000;
/** A prepared push has about 4 KiB. Those of one pool fit into an item, and all pools share less than 3 MiB by their members. */
export const POOL_PUSHES_MAX = 64;
export const ALL_PUSHES_MAX = 384;
/** A new device waits this long to hear who is online, before it wakes members. People lock their phones after two seconds. */
export const ONLINE_LIST_WAIT_MS = 500;
/** For the line of a pool in its list, a new device reads this many records from the end of this many logs. */
export const NEWEST_RECORDS_READ = 8;
export const NEWEST_STREAMS_READ = 16;
export const NEWEST_CHARACTERS_MAX = 200;
export const NEWEST_AT_ONCE_POOLS = 16;
/** The pools of a new device wait for those lines at most this long. */
export const NEWEST_WAIT_MAX_MS = 10_000;
