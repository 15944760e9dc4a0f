// Focuses or opens a window when a notification is clicked.

import type { OpenPlace } from './build.ts';
import { type ClickedTarget, changeRow, OPENED_ROW } from './notifications.ts';

/** Opens `path` in the window that was used last, or in a new one. Call it for a click on a notification. */
export async function openPlace(worker: ServiceWorkerGlobalScope, path: string): Promise<void> {
  // The path is also stored for the page to read. iOS may drop a `postMessage` to a page that it has terminated, and
  // may ignore the path given to `openWindow` (WebKit bugs 268797 and 259212).
  const kept = changeRow<ClickedTarget>(OPENED_ROW, () => ({ path, timeMs: Date.now() }));
  await showWindow(worker, path).finally(() => kept);
}

async function showWindow(worker: ServiceWorkerGlobalScope, path: string): Promise<void> {
  const windows = await worker.clients.matchAll({ type: 'window', includeUncontrolled: true });
  // The page for borrowed computers is skipped, because somebody else is signed in there.
  const window = windows.find(({ url }) => new URL(url).pathname === '/');
  if (window === undefined) return void (await worker.clients.openWindow(path));
  window.postMessage({ type: 'open', path } satisfies OpenPlace);
  await window.focus();
}
