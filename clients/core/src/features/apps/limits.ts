/** How long a device waits before it asks again for the end of an app pass that the nodes have refused. */
export const APP_END_RETRY_MS = 60_000;
