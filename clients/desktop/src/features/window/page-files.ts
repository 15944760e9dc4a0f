// Lists and reads the web client's files that a window loads from this installation. The service worker and the
// manifest are not served.

import { readdir, readFile } from 'node:fs/promises';
import { extname, join, sep } from 'node:path';
import { AgentError } from '../../platform/agent-errors.ts';

const PAGE = 'index.html';
const TYPES: Readonly<Record<string, string>> = {
  '.css': 'text/css; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.mjs': 'text/javascript; charset=utf-8',
  '.png': 'image/png',
  '.svg': 'image/svg+xml',
  '.txt': 'text/plain; charset=utf-8',
  '.wasm': 'application/wasm',
  '.woff2': 'font/woff2',
};
const NOT_SERVED = /^(sw[.-]|\.)|\.(br|gz|html|map|webmanifest)$/;
const MANIFEST = /<link rel="manifest"[^>]*>/;

export interface PageFile {
  readonly type: string;
  readonly content: Uint8Array | string;
}

/** Resolves to undefined for a path that the build does not have. */
export type PageFiles = (path: string) => Promise<PageFile | undefined>;

/**
 * Throws WINDOW_NOT_BUILT if the build is missing. Only listed names are served, so no path from a request reaches the
 * file system.
 */
export async function listPageFiles(directory: string): Promise<PageFiles> {
  const html = await readFile(join(directory, PAGE), 'utf8').catch((cause) => {
    throw new AgentError('WINDOW_NOT_BUILT', directory, { cause });
  });
  // The attribute `data-window` tells the page to use the agent instead of starting its own engine.
  const page = html.replace('<html', '<html data-window').replace(MANIFEST, '');
  const names = await readdir(directory, { recursive: true });
  const served = names.filter((name) => !NOT_SERVED.test(name));
  const byPath = new Map(served.map((name) => [`/${name.replaceAll(sep, '/')}`, name]));
  return async (path) => {
    if (path === '/') return { type: 'text/html; charset=utf-8', content: page };
    const name = byPath.get(path);
    if (name === undefined) return undefined;
    // Reading can fail, because the name may be a directory, or an update may have deleted the file.
    const content = await readFile(join(directory, name)).catch(() => undefined);
    return content && { type: TYPES[extname(name)] ?? 'application/octet-stream', content };
  };
}
