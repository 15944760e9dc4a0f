import { BUILD_LOCK } from '../service-worker/build.ts';

/** The path of the page's first script. Its name is a hash of all the page's code. */
export function pageBuild(): string {
  return document.querySelector('script[type=module]')?.getAttribute('src') ?? '';
}

/** Whether the servers have another build than this page. Only a page without a service worker gets their own answer. */
export async function isOtherBuildServed(): Promise<boolean> {
  const answer = await fetch('/', { cache: 'no-store' });
  return answer.ok && !(await answer.text()).includes(`"${pageBuild()}"`);
}

/** The release that this page belongs to. */
export function pageVersion(): string {
  return document.querySelector<HTMLMetaElement>('meta[name="version"]')?.content ?? '';
}

/** Keeps the service worker from deleting the parts that this page has not loaded yet. */
export function holdPageBuild(): void {
  const untilPageEnds = () => new Promise<never>(() => {});
  void navigator.locks.request(BUILD_LOCK + pageBuild(), { mode: 'shared' }, untilPageEnds);
}
