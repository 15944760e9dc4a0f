// Lists the origins of this cluster. Browsers read them before they let a page use the passkeys of a former host name.

import type { FastifyInstance } from 'fastify';

export const ORIGINS_PATH = '/.well-known/webauthn';
/** Tells `rockpool doctor` and `rockpool init` which cluster serves an address. Every hello frame names it too. */
export const CLUSTER_HEADER = 'rockpool-cluster';

export async function originsRoute(
  app: FastifyInstance,
  { origins, clusterId }: { readonly origins: readonly string[]; readonly clusterId: string },
): Promise<void> {
  app.get(ORIGINS_PATH, async (_request, reply) => {
    await reply.header(CLUSTER_HEADER, clusterId).send({ origins });
  });
}
