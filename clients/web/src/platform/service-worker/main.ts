// The service worker's entry point. The worker serves the page offline, receives what other apps share, shows push
// messages, sends what a stopped page has not sent, and streams files to media players.

import { loadSender, onSync, sendUnsent } from './background-sync.ts';
import { type Build, type LanguageInUse, MEDIA_PATH, type WorkerQuestion } from './build.ts';
import { cacheBuild, cachedAnswer, deleteUnusedBuilds, keepTranslation } from './cached-build.ts';
import { mediaAnswer } from './media-stream.ts';
import { handlePush } from './push.ts';
import { receiveShare, SHARE_PATH, takeShared } from './share-target.ts';

declare const self: ServiceWorkerGlobalScope;
/** plugins/service-worker.ts defines this constant at build time. */
declare const BUILD: Build;

// A new service worker need not wait for open pages to close, because they are not reloaded and keep the files of their
// own build.
self.addEventListener('install', (event) => {
  const loaded = cacheBuild(BUILD).then(() => loadSender(BUILD));
  event.waitUntil(loaded.then(() => self.skipWaiting()));
});

self.addEventListener('activate', (event) => {
  event.waitUntil(self.clients.claim().then(() => deleteUnusedBuilds(BUILD)));
});

self.addEventListener('fetch', (event) => {
  const { request } = event;
  const { origin, pathname } = new URL(request.url);
  if (origin !== self.location.origin) return;
  if (request.method === 'POST' && pathname === SHARE_PATH) return receiveShare(event);
  if (pathname.startsWith(MEDIA_PATH)) return event.respondWith(mediaAnswer(event));
  const answer = request.method === 'GET' ? cachedAnswer(BUILD, request, pathname) : undefined;
  if (answer !== undefined) event.respondWith(answer);
});

self.addEventListener('message', (event) => {
  const [port] = event.ports;
  const question = event.data as WorkerQuestion | LanguageInUse;
  if (question.type === 'language') event.waitUntil(keepTranslation(BUILD, question.tag));
  if (question.type === 'entry') port?.postMessage(BUILD.entry);
  if (question.type === 'shared') port?.postMessage(takeShared());
});

self.addEventListener('sync', (event) => (event as ExtendableEvent).waitUntil(onSync(BUILD)));

handlePush(self, () => sendUnsent(BUILD));
