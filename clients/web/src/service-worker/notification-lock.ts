// Apart from notifications.ts, because the first page needs it for a sign-out.

/** Has what the worker needs for a push while no page is open. Also the name of the lock. */
export const NOTIFICATIONS_DATABASE = 'rockpool-notifications';

const NOTIFICATIONS_LOCK_WAIT_MS = 2_000;

/**
 * Chromium loses track of a notification if somebody lists them while it appears, so pages and worker take turns. They do not
 * wait long, because a phone may have put the holder of the lock to sleep.
 */
export async function withNotifications(run: () => Promise<void>): Promise<void> {
  const signal = AbortSignal.timeout(NOTIFICATIONS_LOCK_WAIT_MS);
  await navigator.locks.request(NOTIFICATIONS_DATABASE, { signal }, run).catch(run);
}
