// The limits of reactions. Each name ends with its unit.

/** One person can add at most this many emoji to one message. */
export const REACTIONS_PER_PERSON_MAX = 10;
/** A message shows at most this many different emoji. The remaining reactions are only counted. */
export const REACTIONS_SHOWN_MAX = 20;
