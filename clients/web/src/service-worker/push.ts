import { openPlace } from './windows.ts';

export function handlePush(worker: ServiceWorkerGlobalScope): void {
  worker.addEventListener('notificationclick', (event) => {
    event.notification.close();
    event.waitUntil(openPlace(worker, '/'));
  });
}
