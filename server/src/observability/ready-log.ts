// Logs a line when the node is ready, for supervisors and operators.

import type { Cluster, ClusterLogger } from '@rockpool/cluster';

const CHECK_EVERY_MS = 200;

export function logWhenReady(
  cluster: Pick<Cluster, 'ready'>,
  log: ClusterLogger,
  onReady?: () => void,
): { stop(): void } {
  let isStopped = false;
  let timer: NodeJS.Timeout | undefined;
  const check = async () => {
    // If the cluster has failed, onFatal reports the reason.
    const isReady = await Promise.resolve(cluster.ready()).catch(() => false);
    if (isStopped) return;
    if (isReady) {
      log.info({}, 'the node is ready');
      onReady?.();
    } else timer = setTimeout(check, CHECK_EVERY_MS);
  };
  void check();
  return {
    stop() {
      isStopped = true;
      clearTimeout(timer);
    },
  };
}
