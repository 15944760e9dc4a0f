// The limits of this feature. Each name ends with its unit.

/** Emoji of one person at one message. */
export const REACTIONS_PER_PERSON_MAX = 10;
/** Different emoji that a message shows. The others are counted. */
export const REACTIONS_SHOWN_MAX = 20;
