// Passes the transfer limits to the engine and, through the platform, to the services that start later.

import type { AgentDeps } from '../../agent/running-features.ts';
import { TransferLimits } from './transfer-limits.ts';

declare module '../../agent/request.ts' {
  interface Services {
    readonly transferLimits: TransferLimits;
  }
}

export async function beforeEngine({ platform }: AgentDeps) {
  const transferLimits = await TransferLimits.load(platform);
  const ports = { transferLimits };
  return { ports, provides: ports, stop: () => transferLimits.stop() };
}
