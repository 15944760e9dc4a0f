import type { OpenPlace } from './build.ts';

/** Shows a place (see `pathOf`) in the window that was used last, or in a new one. Call it for a click on a notification. */
export async function openPlace(worker: ServiceWorkerGlobalScope, path: string): Promise<void> {
  const windows = await worker.clients.matchAll({ type: 'window', includeUncontrolled: true });
  // The page for borrowed computers belongs to somebody else.
  const window = windows.find(({ url }) => new URL(url).pathname === '/');
  if (window === undefined) return void (await worker.clients.openWindow(path));
  window.postMessage({ type: 'open', path } satisfies OpenPlace);
  await window.focus();
}
