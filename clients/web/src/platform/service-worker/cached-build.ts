// Caches the files of the web client, in one cache for each build. Nothing else is ever cached.

import { BORROWED_PAGE } from '../place/place.ts';
import { BUILD_LOCK, type Build } from './build.ts';

const CACHE = 'rockpool-build-';
const PAGE = '/';

/**
 * Caches a build. Rejects if a server answers with another build's files, as can happen during an upgrade. The browser
 * then retries the service worker's installation later.
 */
export async function cacheBuild({ id, entry, files, translations }: Build): Promise<void> {
  const page = await fetch(PAGE, { cache: 'no-cache' });
  if (!page.ok || page.redirected || !(await page.clone().text()).includes(entry)) {
    throw new Error('the server has answered with the page of another build');
  }
  // The translation that the previous build cached is fetched too, because the next start may be offline.
  const kept = await cachedUrls();
  // The pattern `language-TAG-` matches the file names that `plugins/messages.ts` generates.
  const inUse = Object.entries(translations).flatMap(([tag, path]) =>
    kept.some((url) => url.includes(`language-${tag}-`)) ? path : [],
  );
  const cache = await caches.open(CACHE + id);
  await cache.addAll([...files, ...inUse]);
  await cache.put(PAGE, page);
}

async function cachedUrls(): Promise<string[]> {
  const names = (await caches.keys()).filter((name) => name.startsWith(CACHE));
  const requests = await Promise.all(names.map(async (name) => (await caches.open(name)).keys()));
  return requests.flat().map(({ url }) => url);
}

/**
 * Caches the translation for `tag`. The other translations are deleted only after that has succeeded, so that a person
 * can switch back to their previous language while offline.
 */
export async function keepTranslation({ id, translations }: Build, tag: string): Promise<void> {
  const path = translations[tag];
  // English has no translation file. Nothing is deleted in that case, because the page also shows English when a
  // translation could not be loaded.
  if (path === undefined) return;
  const cache = await caches.open(CACHE + id);
  try {
    if (!(await find(path, CACHE + id))) await cache.add(path);
  } catch {
    // The download failed. The page requests the translation again when it next connects to a node.
    return;
  }
  const others = Object.values(translations).filter((it) => it !== path);
  await Promise.all(others.map((it) => cache.delete(it, { ignoreVary: true })));
}

export async function deleteUnusedBuilds({ id }: Build): Promise<void> {
  const { held = [] } = await navigator.locks.query();
  const entries = held.flatMap(({ name }) =>
    name?.startsWith(BUILD_LOCK) ? name.slice(BUILD_LOCK.length) : [],
  );
  for (const cacheName of await caches.keys()) {
    if (!cacheName.startsWith(CACHE) || cacheName === CACHE + id) continue;
    const found = await Promise.all(entries.map((entry) => find(entry, cacheName)));
    if (found.every((file) => file === undefined)) await caches.delete(cacheName);
  }
}

/** Answers a request from the cache. Returns undefined if the request must go to the servers. */
export function cachedAnswer(
  { id, files }: Build,
  request: Request,
  path: string,
): Promise<Response> | undefined {
  const orFetch = async (cached: Promise<Response | undefined>) => (await cached) ?? fetch(request);
  if (path === PAGE || path === BORROWED_PAGE) return orFetch(find(PAGE, CACHE + id));
  // The names of assets contain a hash, so a match in the cache of any build is the right file.
  if (path.startsWith('/assets/')) return orFetch(find(path));
  return files.includes(path) ? orFetch(find(path, CACHE + id)) : undefined;
}

/**
 * Looks up a cached file, and never rejects, so that the page still opens from the servers if the browser has lost or
 * damaged the cache.
 */
function find(path: string, cacheName?: string): Promise<Response | undefined> {
  const where = cacheName === undefined ? {} : { cacheName };
  // If the lookup fails, the file is fetched as if it were not cached.
  return caches.match(path, { ...where, ignoreVary: true }).catch(() => undefined);
}
