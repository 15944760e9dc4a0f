// The time before a node has data: it says what it waits for, in its log and to `rockpool status`, and answers health checks.

import { mkdir } from 'node:fs/promises';
import type { Environment } from '@rockpool/cli';
import { awaitCluster, isInitialised } from '@rockpool/cluster';
import type { FastifyInstance } from 'fastify';
import { codeOf } from '../backup/backup-file.ts';
import type { Config } from '../config.ts';
import { signalStart } from '../control/start-signal.ts';
import { newestBackupIn } from '../former-cluster.ts';
import { createApp } from '../http/create-app.ts';
import { healthRoutes } from '../http/health.ts';
import { COMPOSE_LOSS_PAGE } from '../phrases.ts';
import { isInCompose } from '../turn/compose-services.ts';
import { found } from './founding.ts';

/** The log repeats the reason this often. */
const REMINDER_MS = 60_000;
/** The reasons name commands that cannot be run as they stand in a compose deployment. */
const COMPOSE_STEPS = `With docker compose, the steps after a loss are in ${COMPOSE_LOSS_PAGE}.`;

/** Resolves to false if the node was asked to stop first, and at once to true if it has data or looks for no cluster. */
export async function waitForCluster(
  config: Config,
  { stopped, env }: { readonly stopped: Promise<unknown>; readonly env: Environment },
): Promise<boolean> {
  const { dataDir, peer } = config;
  const { secret, nodes, size } = config.forming;
  if (secret === undefined || nodes.length === 0 || (await isInitialised(dataDir))) return true;
  const stopping = new AbortController();
  void stopped.then(() => stopping.abort());
  const app = createApp(config);
  let last = { words: 'It is looking for the other nodes.', atMs: 0 };
  const report = (reason: string) => {
    const words = isInCompose(env) ? `${reason} ${COMPOSE_STEPS}` : reason;
    if (words === last.words && performance.now() - last.atMs < REMINDER_MS) return;
    last = { words, atMs: performance.now() };
    app.log.warn({ code: 'NODE_WAITING' }, `This node has no data, and waits. ${words}`);
  };
  await mkdir(dataDir, { recursive: true, mode: 0o700 });
  const endSignal = await signalStart(dataDir, () => last.words);
  try {
    await answerHealthChecks(app, config);
    return await awaitCluster({
      secret,
      nodes,
      size,
      dataDir,
      listen: { host: peer.address, port: peer.port },
      address: peer.announced,
      backup: await newestBackup(config.backup.directory),
      signal: stopping.signal,
      report,
      found,
    });
  } finally {
    endSignal();
    await app.close();
  }
}

/** The node is alive, so that nobody restarts it for waiting, but is not ready. */
async function answerHealthChecks(app: FastifyInstance, { http }: Config): Promise<void> {
  await app.register(healthRoutes, { ready: async () => false, draining: () => false });
  app.setNotFoundHandler((_request, reply) => reply.code(503).send({ status: 'waiting' }));
  await app.listen({ host: http.address, port: http.port });
}

/** A folder that cannot be read may have backups, so it counts as one. */
async function newestBackup(folder: string | undefined): Promise<string> {
  if (folder === undefined) return '';
  return newestBackupIn(folder).then(
    (path = '') => path,
    (error) => `${folder}, which cannot be read (${codeOf(error)})`,
  );
}
