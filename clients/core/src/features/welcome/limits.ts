// Defines the limits of the welcome feature. Each name ends with its unit.

/** At most this many open invites of a pool get a welcome, because each welcome costs one more upload of every message. */
export const WELCOMES_MAX = 8;
export const RECENT_MESSAGES_MAX = 100;
/** One welcome has at most this many messages and relations, so that a busy week evicts no mail. */
export const MESSAGE_ITEMS_MAX = 1_024;
/** Answers to events may use at most half of MESSAGE_ITEMS_MAX, so that new messages have space. */
export const ANSWERS_MAX = 512;
export const ANSWER_MONTHS = 12;
/** No further item is added to a request above this size, so that the names arrive even if the phone is locked immediately. */
export const WELCOME_PUT_BYTES = 128 * 1024;
export const WELCOME_READ_BYTES_MAX = 16 * 1024 * 1024;
/** A welcome whose records need further chain entries is read at most this many times, because the records may be junk. */
export const FETCHES_MAX = 3;
/** A new member tries at most this many secrets of a welcome, because each secret costs a key exchange and may be junk. */
export const SECRETS_TRIED_MAX = 2_048;
/** This many secrets of a welcome fit into a shared value. Each secret decrypts what one request has uploaded. */
export const SECRETS_SHARED_MAX = 1_024;
/**
 * At most this many of a person's devices are recorded as having read a welcome. A device that drops off the list
 * merely reads the welcome again.
 */
export const READERS_MAX = 32;
/** An owner waits this long for the author of a new record to add it to the welcomes. */
export const AUTHOR_WAIT_MS = 2_000;
/** The welcome of a used-up invite is kept this long for a new member who has not written a status yet. */
export const USED_UP_WAIT_MS = 24 * 3600 * 1000;
