// Serves the installers of the desktop app, either from a folder or by a redirect to the operator's URL. The node never
// fetches from that URL.

import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import fastifyStatic from '@fastify/static';
import { INSTALLATION, VERSION } from '@rockpool/cli';
import {
  encodeCbor,
  INSTALLER_SYSTEMS,
  INSTALLERS_PATH,
  type Installer,
  installerName,
  installerNamed,
  isNewerVersion,
} from '@rockpool/protocol';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { InstallersLocation } from '../installers-setting.ts';
import { addressKey, type RateLimitName, type RateLimits } from '../limits/rate-limits.ts';
import { sendError } from './error-answer.ts';

/** The container image of a release has the installers in this folder. */
const BUNDLED_INSTALLERS = { folder: join(INSTALLATION, 'installers') };

export interface InstallersOptions {
  readonly place: InstallersLocation | undefined;
  readonly limits: RateLimits;
  addressOf(request: FastifyRequest): string;
}

export async function installersRoutes(app: FastifyInstance, options: InstallersOptions) {
  const { place = BUNDLED_INSTALLERS, limits, addressOf } = options;
  if (place !== BUNDLED_INSTALLERS && (await installersAt(place)).length === 0)
    app.log.warn(place, 'the folder of ROCKPOOL_INSTALLERS has no installer that can be read');
  const limited = (name: RateLimitName) => ({
    async onRequest(request: FastifyRequest, reply: FastifyReply) {
      reply.header('cache-control', 'no-cache');
      const waitMs = await limits.consume(name, addressKey(addressOf(request)));
      if (waitMs === undefined) return;
      await sendError(reply.header('retry-after', Math.ceil(waitMs / 1000)), 'LIMIT_RATE');
    },
  });
  await app.register(fastifyStatic, { serve: false, cacheControl: false });
  app.get(INSTALLERS_PATH, limited('installerLists'), async (_request, reply) => {
    const all = await installersAt(place);
    const installers = all.filter(({ system, version }) =>
      all.every((it) => it.system !== system || !isNewerVersion(it.version, version)),
    );
    return reply.type('application/cbor').send(Buffer.from(encodeCbor({ installers })));
  });
  app.get<{ Params: { name: string } }>(
    `${INSTALLERS_PATH}/:name`,
    limited('installerDownloads'),
    async ({ params: { name } }, reply) => {
      // Only the name of a listed installer is served, so no other file in the folder is ever read.
      if (!(await installersAt(place)).map(installerName).includes(name))
        return reply.code(404).type('text/plain').send('There is no such installer.\n');
      if ('address' in place)
        return reply.redirect(place.address.replaceAll('{version}', VERSION) + name);
      return reply
        .header('content-disposition', `attachment; filename="${name}"`)
        .sendFile(name, place.folder);
    },
  );
}

/**
 * A folder is read on each request, so that a new file needs no restart. A URL is assumed to have the installers of
 * this release.
 */
async function installersAt(place: InstallersLocation): Promise<readonly Installer[]> {
  if ('address' in place) return INSTALLER_SYSTEMS.map((system) => ({ system, version: VERSION }));
  const found: Installer[] = [];
  // A missing folder is not an error, because by default only the container image of a release has the folder.
  for (const name of await readdir(place.folder).catch(() => [])) {
    const installer = installerNamed(name);
    // A failed `stat` is ignored, because the operator may be replacing the file at this moment.
    const file = installer && (await stat(join(place.folder, name)).catch(() => undefined));
    if (installer && file?.isFile()) found.push({ ...installer, size: file.size });
  }
  return found;
}
