// Changes the sources of this repository while Node loads them, so that the product needs no switch for tests.
// A variant is a separate module graph, whose URLs end in `?variant=NUMBER`.

import { registerHooks } from 'node:module';

/** The path is relative to the repository. */
export type Transform = (path: string, source: string) => string;

export const ROOT = new URL('../../', import.meta.url).href;
const QUERY = '?variant=';

/** The key is the number of a variant, or undefined for the ordinary module graph. */
const transforms = new Map<string | undefined, Transform>();

export function transformProcess(transform: Transform): void {
  register(undefined, transform);
}

export function importVariant<Module>(transform: Transform, path: string): Promise<Module> {
  const variant = `${transforms.size}`;
  register(variant, transform);
  return import(`${ROOT}${path}${QUERY}${variant}`);
}

function register(variant: string | undefined, transform: Transform): void {
  if (transforms.size === 0) registerHooks(HOOKS);
  transforms.set(variant, transform);
}

const isOurs = (url: string) => url.startsWith(ROOT) && !url.includes('/node_modules/');

const HOOKS: Parameters<typeof registerHooks>[0] = {
  resolve(specifier, context, nextResolve) {
    const resolved = nextResolve(specifier, context);
    const variant = context.parentURL?.split(QUERY)[1];
    if (variant === undefined || !isOurs(resolved.url)) return resolved;
    return { ...resolved, url: `${resolved.url}${QUERY}${variant}` };
  },
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    const [path = '', variant] = url.slice(ROOT.length).split(QUERY);
    const transform = transforms.get(variant);
    if (transform === undefined || !isOurs(url) || !loaded.source) return loaded;
    return { ...loaded, source: transform(path, loaded.source.toString()) };
  },
};
