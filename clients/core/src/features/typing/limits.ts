// Defines the limits and timeouts of the typing indicator.

/** A person who has not changed their draft for this long no longer counts as typing. */
export const TYPING_IDLE_MS = 6_000;
/** Every device verifies every announcement, so nobody is shown as typing in a pool with more members than this. */
export const TYPING_MEMBERS_MAX = 64;
