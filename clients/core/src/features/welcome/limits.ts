// The limits of this feature. Each name ends with its unit.

/** The open invites of a pool whose welcomes are filled. Each costs one more upload of every message. */
export const WELCOMES_MAX = 8;
export const RECENT_MESSAGES_MAX = 100;
/** Messages and notes in one welcome, so that a busy week evicts no mail. */
export const MESSAGE_ITEMS_MAX = 1_024;
/** Answers to events take at most half of those items, so that new messages find room. */
export const ANSWERS_MAX = 512;
export const ANSWER_MONTHS = 12;
/** A request takes no further item above this size, so that the names arrive even if the phone is locked at once. */
export const WELCOME_PUT_BYTES = 128 * 1024;
export const WELCOME_READ_BYTES_MAX = 16 * 1024 * 1024;
/** How often a welcome is read whose records need further links. They may be junk. */
export const FETCHES_MAX = 3;
/** Each costs the newcomer a key exchange, and may be junk. */
export const SECRETS_TRIED_MAX = 2_048;
/** This many secrets of a welcome fit into a shared value. Each opens what one request has uploaded. */
export const SECRETS_SHARED_MAX = 1_024;
/** Devices of a person that are noted as having read a welcome. An earlier one would only read it again. */
export const READERS_MAX = 32;
/** An owner gives the author of a new record this long to add it. */
export const AUTHOR_WAIT_MS = 2_000;
/** How long the welcome of a used-up invite waits for a newcomer who has written no status. */
export const USED_UP_WAIT_MS = 24 * 3600 * 1000;
