// The limits for managing pools. Each name ends with its unit.

/** Once a pool has this many members, a sole owner is asked to choose a second owner. */
export const SECOND_OWNER_FROM_MEMBERS = 5;
