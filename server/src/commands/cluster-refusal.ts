// Translates errors of the cluster into refusals for clients. After a timeout the outcome is unknown: the command may still be committed.

import { ClusterError, type ClusterErrorCode } from '@rockpool/cluster';
import { type ErrorCode, type Refusal, type Result, refuse } from '@rockpool/protocol';

const ANSWERS: Readonly<Record<ClusterErrorCode, ErrorCode>> = {
  CLUSTER_NO_LEADER: 'CLUSTER_UNAVAILABLE',
  CLUSTER_BUSY: 'CLUSTER_UNAVAILABLE',
  CLUSTER_TIMEOUT: 'CLUSTER_TIMEOUT',
  CLUSTER_SESSION_UNKNOWN: 'CLUSTER_UNAVAILABLE',
  CLUSTER_WRONG_SHARD: 'CLUSTER_UNAVAILABLE',
  CLUSTER_TOO_LARGE: 'CHAIN_QUOTA',
  CLUSTER_READ_ONLY: 'CLUSTER_READ_ONLY',
  CLUSTER_STOPPED: 'CLUSTER_UNAVAILABLE',
};

export function clusterRefusal(error: ClusterError): Refusal {
  return refuse(ANSWERS[error.code], error.code);
}

/** Returns a refusal if `run` throws a ClusterError. Other errors are rethrown. */
export async function withCluster<T>(run: () => Promise<Result<T>>): Promise<Result<T>> {
  try {
    return await run();
  } catch (error) {
    if (error instanceof ClusterError) return clusterRefusal(error);
    throw error;
  }
}
