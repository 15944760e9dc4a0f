// Defines the limits and timeouts of the typing indicator.

/** A person who has not changed their draft for this long no longer counts as typing. */
export const TYPING_IDLE_MS = 6_000;
/** Larger pools have no typing indicator, because every device would have to verify each member's announcements. */
export const TYPING_MEMBERS_MAX = 64;
