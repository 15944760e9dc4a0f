// Keeps the files of the web client, in one cache for each build. It never stores anything else.

import { BORROWED_PAGE } from '../place/place.ts';
import { BUILD_LOCK, type Build } from './build.ts';

const CACHE = 'rockpool-build-';
const PAGE = '/';

/** Rejects unless all files are of this build. During an upgrade they may not be, and the browser tries again later. */
export async function cacheBuild({ id, entry, files, translations }: Build): Promise<void> {
  const page = await fetch(PAGE, { cache: 'no-cache' });
  if (!page.ok || page.redirected || !(await page.clone().text()).includes(entry)) {
    throw new Error('the server has answered with the page of another build');
  }
  // Fetch the translation that the former build has cached, because the next start may be offline.
  const kept = await keptUrls();
  // `plugins/messages.ts` names the files so.
  const inUse = Object.entries(translations).flatMap(([tag, path]) =>
    kept.some((url) => url.includes(`language-${tag}-`)) ? path : [],
  );
  const cache = await caches.open(CACHE + id);
  await cache.addAll([...files, ...inUse]);
  await cache.put(PAGE, page);
}

async function keptUrls(): Promise<string[]> {
  const names = (await caches.keys()).filter((name) => name.startsWith(CACHE));
  const requests = await Promise.all(names.map(async (name) => (await caches.open(name)).keys()));
  return requests.flat().map(({ url }) => url);
}

/** Deletes the other translations only once this one is there, so that a person can go back to theirs without a network. */
export async function keepTranslation({ id, translations }: Build, tag: string): Promise<void> {
  const path = translations[tag];
  // The page is also in English when a translation could not be loaded.
  if (path === undefined) return;
  const cache = await caches.open(CACHE + id);
  try {
    if (!(await find(path, CACHE + id))) await cache.add(path);
  } catch {
    // The page asks again when it next connects to a node.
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

/** Undefined if the request is for the servers. */
export function cachedAnswer(
  { id, files }: Build,
  request: Request,
  path: string,
): Promise<Response> | undefined {
  const orFetch = async (cached: Promise<Response | undefined>) => (await cached) ?? fetch(request);
  if (path === PAGE || path === BORROWED_PAGE) return orFetch(find(PAGE, CACHE + id));
  // These names are hashes, so the cache of any build will do.
  if (path.startsWith('/assets/')) return orFetch(find(path));
  return files.includes(path) ? orFetch(find(path, CACHE + id)) : undefined;
}

/** If the browser has lost or damaged the cache, the page still opens from the servers. */
function find(path: string, cacheName?: string): Promise<Response | undefined> {
  const where = cacheName === undefined ? {} : { cacheName };
  // The file is then fetched, like one that is not cached.
  return caches.match(path, { ...where, ignoreVary: true }).catch(() => undefined);
}
