// Serves the built web client. Files with a hash in their name are cached for ever; the page and the service worker are revalidated
// each time, so that people get an update.

import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import fastifyStatic from '@fastify/static';
import type { FastifyInstance } from 'fastify';
import { previousAssets, saveAssetsForUpgrade } from './previous-assets.ts';

const IMMUTABLE = 'public, max-age=31536000, immutable';
const ROOM_MODULE = /^room\.js(\.br|\.gz)?$/;

/**
 * Matches a link whose `#` was percent-encoded by another program. A redirect restores the `#`, because the page reads
 * the link's secret from the fragment.
 */
const ENCODED_FRAGMENT = /^\/%(?:25)*23([\w%=.~-]{1,4096})/i;

export interface WebClientOptions {
  readonly webDir: string;
  /** The node keeps the assets of the previous build in this folder. */
  readonly keptDir: string;
}

export async function webClient(app: FastifyInstance, options: WebClientOptions): Promise<void> {
  const { webDir, keptDir } = options;
  if (!existsSync(join(webDir, 'index.html'))) {
    app.log.warn({ webDir }, 'the web client has not been built: run npm run build');
    app.setNotFoundHandler(async (_request, reply) => {
      await reply
        .code(404)
        .type('text/plain')
        .send(
          'The web client has not been built. On the server, run npm run build, then restart the node.\n',
        );
    });
    return;
  }
  app.addHook('onRequest', async (request, reply) => {
    const [, secret] = ENCODED_FRAGMENT.exec(request.url) ?? [];
    if (secret !== undefined) return reply.redirect(`/#${secret}`, 303);
  });
  const warn = (err: unknown) => {
    app.log.warn({ err }, 'the files of the web client could not be copied for the next upgrade');
    return [];
  };
  const previous = await previousAssets(webDir, keptDir).catch(warn);
  // Nothing needs the copy before the next upgrade, so the start does not wait for it.
  const copied = saveAssetsForUpgrade(webDir, keptDir).catch(warn);
  app.addHook('onClose', async () => void (await copied));
  const roots = [webDir, previous].flat().filter((root) => existsSync(root));
  const isAsset = (path: string) => roots.some((root) => path.startsWith(join(root, 'assets')));
  await app.register(fastifyStatic, {
    root: roots,
    cacheControl: false,
    // The build creates a .br and a .gz file beside each text file.
    preCompressed: true,
    setHeaders: (response, path) => {
      response.header('cache-control', isAsset(path) ? IMMUTABLE : 'no-cache');
      // Pages of any origin may import room.js, the library for apps. The library can then give a clear error to a page
      // whose origin the operator has not allowed.
      if (!ROOM_MODULE.test(basename(path))) return;
      response.header('access-control-allow-origin', '*');
      response.header('cross-origin-resource-policy', 'cross-origin');
    },
  });
  // The client opens this page after it has deleted its data. The Clear-Site-Data header makes the browser delete its
  // own copies too.
  app.get('/signed-out', async (_request, reply) =>
    reply.header('clear-site-data', '"cache", "storage"').sendFile('index.html'),
  );
  app.setNotFoundHandler(async (request, reply) => {
    const page = request.method === 'GET' && request.headers.accept?.includes('text/html');
    if (page) return reply.sendFile('index.html');
    return reply.code(404).type('text/plain').send('Not found.\n');
  });
}
