// The limits of this feature. Each name ends with its unit.

/** The only owner of a pool of this size is asked for a second one. */
export const SECOND_OWNER_FROM_MEMBERS = 5;
