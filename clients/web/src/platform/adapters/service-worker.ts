// The page's side of the service worker, which is in src/platform/service-worker.

import { wantedLanguage } from '../language/load-language.ts';
import type { LanguageInUse, Shared, WorkerQuestion } from '../service-worker/build.ts';
import { pageBuild } from './page-build.ts';
import { trustedWorkerUrl } from './trusted-types.ts';

const SCRIPT = '/sw.js';

/** Some private windows have no service workers. */
const workers = navigator.serviceWorker as ServiceWorkerContainer | undefined;

/**
 * Installs the worker, or the one of a newer build. Resolves to true if the servers have none any more, as after a rollback
 * to the first release; a reload then shows their page.
 */
export async function installWorker(): Promise<boolean> {
  nameLanguage();
  try {
    const registration = await workers?.register(trustedWorkerUrl(SCRIPT));
    await registration?.update();
    return false;
  } catch {
    // Without a network nothing is known about the servers, so the worker stays.
    const answer = await fetch(SCRIPT, { method: 'HEAD' }).catch(() => undefined);
    if (answer?.status !== 404) return false;
    return (await (await workers?.getRegistration())?.unregister()) === true;
  }
}

/** Calls `onOtherBuild` when a reload would show another build. Returns a function that ends this. */
export function watchBuild(onOtherBuild: () => void): () => void {
  const compare = async () => {
    nameLanguage();
    const entry = await ask<string>({ type: 'entry' });
    if (entry !== undefined && entry !== pageBuild()) onOtherBuild();
  };
  void compare();
  workers?.addEventListener('controllerchange', compare);
  return () => workers?.removeEventListener('controllerchange', compare);
}

/** Names the wanted language and not the shown one, which is English if the translation could not be loaded. */
function nameLanguage(): void {
  const message: LanguageInUse = { type: 'language', tag: wantedLanguage() };
  workers?.controller?.postMessage(message);
}

/** What another app has shared a moment ago. Only the first call gets it. */
export function takeShared(): Promise<Shared | undefined> {
  return ask({ type: 'shared' });
}

function ask<Answer>(question: WorkerQuestion): Promise<Answer | undefined> {
  const worker = workers?.controller;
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
