// Runs a node that has no data yet. The node says what it is waiting for, in its log and to `rockpool status`, and
// answers health checks.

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
import { foundCluster } from './founding.ts';

/** The log repeats the reason for waiting at this interval. */
const REMINDER_MS = 60_000;
/** A waiting node's messages suggest commands that do not work as written under Docker Compose, so this is appended. */
const COMPOSE_STEPS = `With docker compose, the steps after a loss are in ${COMPOSE_LOSS_PAGE}.`;

/**
 * Resolves to true once the node has a cluster, and at once if the node has data or is not set up to look for a
 * cluster. Resolves to false if the node is asked to stop first.
 */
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
      found: foundCluster,
    });
  } finally {
    endSignal();
    await app.close();
  }
}

/** The waiting node reports that it is alive, so that nobody restarts it, but not that it is ready. */
async function answerHealthChecks(app: FastifyInstance, { http }: Config): Promise<void> {
  await app.register(healthRoutes, { ready: async () => false, draining: () => false });
  app.setNotFoundHandler((_request, reply) => reply.code(503).send({ status: 'waiting' }));
  await app.listen({ host: http.address, port: http.port });
}

/** A folder that cannot be read may contain backups, so it is reported as if it had a backup. */
async function newestBackup(folder: string | undefined): Promise<string> {
  if (folder === undefined) return '';
  return newestBackupIn(folder).then(
    (path = '') => path,
    (error) => `${folder}, which cannot be read (${codeOf(error)})`,
  );
}
