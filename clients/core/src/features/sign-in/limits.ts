// Defines the limits of the sign-in feature. Each name ends with its unit.

/** The other device has this long to complete a pairing step that needs no person. */
export const PAIRING_REPLY_MS = 15_000;
/** After signing, a new device asks this many times, over about ten seconds, whether the cluster knows it. */
export const PAIRING_CONFIRM_TRIES_MAX = 10;
/** Adding a new device is tried at most this many times if the account's chain keeps growing in the meantime. */
export const PAIRING_STATEMENT_TRIES_MAX = 4;
/**
 * After a sign-in hits the device limit, the certificate that the passkey signed is reused if it is valid for at least
 * this much longer. That leaves time for the prompt that removes other devices.
 */
export const CERTIFICATE_REMAINING_MIN_MS = 3 * 60_000;
/**
 * A person who has signed in anew on FORGETTING_DAYS_MIN of the last FORGETTING_WINDOW_DAYS is warned that their
 * browser seems to delete its data. The values detect a browser that does so weekly.
 */
export const FORGETTING_DAYS_MIN = 4;
export const FORGETTING_WINDOW_DAYS = 45;
