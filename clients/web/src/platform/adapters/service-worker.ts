// The page's side of the service worker, which is in src/platform/service-worker.

import { wantedLanguage } from '../language/load-language.ts';
import type { LanguageInUse, Shared, WorkerQuestion } from '../service-worker/build.ts';
import { pageBuild } from './page-build.ts';
import { trustedWorkerUrl } from './trusted-types.ts';

const SCRIPT = '/sw.js';

/** Some private windows have no service workers. */
const workers = () => navigator.serviceWorker as ServiceWorkerContainer | undefined;

/** Installs the service worker, or updates it if a newer build exists. */
export async function installWorker(): Promise<void> {
  sendLanguageToWorker();
  try {
    const registration = await workers()?.register(trustedWorkerUrl(SCRIPT));
    await registration?.update();
  } catch {
    // Without a network, the current service worker stays. The update is tried again on the next connection.
  }
}

/** Returns true if the page comes from the service worker's cache instead of the servers. */
export function isCachedPage(): boolean {
  return Boolean(workers()?.controller);
}

/** Calls `onOtherBuild` when a reload would show another build. Returns a function that stops watching. */
export function watchBuild(onOtherBuild: () => void): () => void {
  const compare = async () => {
    sendLanguageToWorker();
    const entry = await ask<string>({ type: 'entry' });
    if (entry !== undefined && entry !== pageBuild()) onOtherBuild();
  };
  void compare();
  workers()?.addEventListener('controllerchange', compare);
  return () => workers()?.removeEventListener('controllerchange', compare);
}

/**
 * Tells the service worker the wanted language. The displayed language may differ, because the page falls back to
 * English if the translation could not be loaded.
 */
function sendLanguageToWorker(): void {
  const message: LanguageInUse = { type: 'language', tag: wantedLanguage() };
  workers()?.controller?.postMessage(message);
}

/** Returns the content that another app has just shared. Only the first call receives the content. */
export function takeShared(): Promise<Shared | undefined> {
  return ask({ type: 'shared' });
}

function ask<Answer>(question: WorkerQuestion): Promise<Answer | undefined> {
  const worker = workers()?.controller;
  return new Promise((resolve) => {
    if (!worker) return resolve(undefined);
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = ({ data }) => {
      port1.close();
      resolve(data);
    };
    worker.postMessage(question, [port2]);
  });
}
