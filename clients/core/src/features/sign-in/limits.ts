// The limits of this feature. Each name ends with its unit.

/** How long the other device may take for a pairing step that needs no person. */
export const PAIRING_REPLY_MS = 15_000;
/** How many times a new device that has signed asks whether the cluster knows it, over about ten seconds. */
export const PAIRING_CONFIRM_TRIES_MAX = 10;
/** Attempts to add the new device when the account's chain grew in the meantime. */
export const PAIRING_STATEMENT_TRIES_MAX = 4;
/** The certificate of a refused sign-in is used again if it lasts this long, which is enough for one more prompt. */
export const CERTIFICATE_REMAINING_MIN_MS = 3 * 60_000;
/** A browser is told that it forgets after sign-ins on this many days within the window, which fits one that deletes data weekly. */
export const FORGETTING_DAYS_MIN = 4;
export const FORGETTING_WINDOW_DAYS = 45;
