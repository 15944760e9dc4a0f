// The page's side of the service worker, which is in src/platform/service-worker.

import { wantedLanguage } from '../language/load-language.ts';
import type { LanguageInUse, Shared, WorkerQuestion } from '../service-worker/build.ts';
import { pageBuild } from './page-build.ts';
import { trustedWorkerUrl } from './trusted-types.ts';

const SCRIPT = '/sw.js';

/** Some private windows have no service workers. */
const workers = () => navigator.serviceWorker as ServiceWorkerContainer | undefined;

/** Installs the worker, or the one of a newer build. */
export async function installWorker(): Promise<void> {
  nameLanguage();
  try {
    const registration = await workers()?.register(trustedWorkerUrl(SCRIPT));
    await registration?.update();
  } catch {
    // Without a network the present worker stays, and the next connection asks again.
  }
}

/** Whether the page comes from a worker's cache, and not from the servers. */
export function isCachedPage(): boolean {
  return Boolean(workers()?.controller);
}

/** Calls `onOtherBuild` when a reload would show another build. Returns a function that ends this. */
export function watchBuild(onOtherBuild: () => void): () => void {
  const compare = async () => {
    nameLanguage();
    const entry = await ask<string>({ type: 'entry' });
    if (entry !== undefined && entry !== pageBuild()) onOtherBuild();
  };
  void compare();
  workers()?.addEventListener('controllerchange', compare);
  return () => workers()?.removeEventListener('controllerchange', compare);
}

/** Names the wanted language and not the shown one, which is English if the translation could not be loaded. */
function nameLanguage(): void {
  const message: LanguageInUse = { type: 'language', tag: wantedLanguage() };
  workers()?.controller?.postMessage(message);
}

/** What another app has shared a moment ago. Only the first call gets it. */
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
