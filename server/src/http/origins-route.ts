// Serves the list of this cluster's origins. Browsers read the list before they let a page use the passkeys of a former
// host name.

import type { FastifyInstance } from 'fastify';

export const ORIGINS_PATH = '/.well-known/webauthn';
/**
 * This header tells `rockpool doctor` and `rockpool init` which cluster serves an address. Every `hello` frame names
 * the cluster too.
 */
export const CLUSTER_HEADER = 'rockpool-cluster';

export async function originsRoute(
  app: FastifyInstance,
  { origins, clusterId }: { readonly origins: readonly string[]; readonly clusterId: string },
): Promise<void> {
  app.get(ORIGINS_PATH, async (_request, reply) => {
    await reply.header(CLUSTER_HEADER, clusterId).send({ origins });
  });
}
