// Defines the limits of the welcome feature. Each name ends with its unit.

/** At most this many open invites of a pool get a welcome, because each welcome costs one more upload of every message. */
export const WELCOMES_MAX = 8;
export const RECENT_MESSAGES_MAX = 100;
/** Limits the messages and relations in one welcome, so that it does not push undelivered mail out of the mailbox. */
export const MESSAGE_ITEMS_MAX = 1_024;
/** RSVPs and votes on older polls may use at most half of MESSAGE_ITEMS_MAX, so that new messages have space. */
export const ANSWERS_MAX = 512;
export const ANSWER_MONTHS = 12;
/**
 * An upload request takes no more items once it has this size. The first request, which has the members' names, then
 * finishes even if the inviter locks the phone right away.
 */
export const WELCOME_PUT_BYTES = 128 * 1024;
export const WELCOME_READ_BYTES_MAX = 16 * 1024 * 1024;
/**
 * A welcome is read again if its records cite chain entries that this device lacks. The reads are limited, because a
 * forged record may cite an entry that does not exist.
 */
export const FETCHES_MAX = 3;
/** A new member decrypts at most this many secrets of a welcome. Each costs a key exchange, and may be forged. */
export const SECRETS_TRIED_MAX = 2_048;
/**
 * At most this many secrets of a welcome are synced to the person's other devices, so that they fit into one shared
 * value. Each upload request is encrypted with its own secret.
 */
export const SECRETS_SHARED_MAX = 1_024;
/**
 * At most this many of a person's devices are recorded as having read a welcome. A device that drops off the list
 * merely reads the welcome again.
 */
export const READERS_MAX = 32;
/** An owner's device adds somebody else's record to the welcomes after this delay, unless its author has done so. */
export const AUTHOR_WAIT_MS = 2_000;
/**
 * The welcome of a used-up invite stays for up to this long after the last join. It is dropped earlier once each new
 * member has written a status to the mailbox, which shows that they have read the welcome.
 */
export const USED_UP_WAIT_MS = 24 * 3600 * 1000;
