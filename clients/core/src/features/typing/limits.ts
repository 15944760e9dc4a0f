// The limits and times of "is typing".

/** A person who has not changed their text for this time is not typing any more. */
export const TYPING_IDLE_MS = 6_000;
/** Each device verifies each announcement, so nobody is shown as typing in a pool with more members. */
export const TYPING_MEMBERS_MAX = 64;
