// Defines the limits of the sign-in feature. Each name ends with its unit.

/** The other device has this long to complete a pairing step that needs no person. */
export const PAIRING_REPLY_MS = 15_000;
/** After signing, a new device asks this many times, over about ten seconds, whether the cluster knows it. */
export const PAIRING_CONFIRM_TRIES_MAX = 10;
/** Adding a new device is tried at most this many times if the account's chain keeps growing in the meantime. */
export const PAIRING_STATEMENT_TRIES_MAX = 4;
/** The certificate of a refused sign-in is reused if it stays valid for this long, which is enough for one more prompt. */
export const CERTIFICATE_REMAINING_MIN_MS = 3 * 60_000;
/**
 * The person is warned that the browser deletes its data after sign-ins on this many different days within the window.
 * The values detect a browser that deletes its data weekly.
 */
export const FORGETTING_DAYS_MIN = 4;
export const FORGETTING_WINDOW_DAYS = 45;
