// Identifies the build and the release of the running page.

import { BUILD_LOCK } from '../service-worker/build.ts';

/**
 * Returns the path of the page's first script. The path identifies the build, because the script's name is a hash of
 * all the page's code.
 */
export function pageBuild(): string {
  return document.querySelector('script[type=module]')?.getAttribute('src') ?? '';
}

/**
 * Returns true if the servers deliver a different build than this page's. The request reaches the servers only if the
 * page has no service worker.
 */
export async function isOtherBuildServed(): Promise<boolean> {
  const answer = await fetch('/', { cache: 'no-store' });
  return answer.ok && !(await answer.text()).includes(`"${pageBuild()}"`);
}

/** Returns the release that this page belongs to. */
export function pageVersion(): string {
  return document.querySelector<HTMLMetaElement>('meta[name="version"]')?.content ?? '';
}

/** Keeps the service worker from deleting the files of this build, which the page may still need to load. */
export function holdPageBuild(): void {
  const untilPageEnds = () => new Promise<never>(() => {});
  void navigator.locks.request(BUILD_LOCK + pageBuild(), { mode: 'shared' }, untilPageEnds);
}
