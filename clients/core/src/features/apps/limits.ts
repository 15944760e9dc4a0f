// The limits of app passes.

/** If the nodes refuse to revoke an app pass, the device tries again after this time. */
export const APP_END_RETRY_MS = 60_000;
