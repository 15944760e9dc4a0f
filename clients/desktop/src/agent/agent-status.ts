// The state of the running agent, for `rockpool status --agent` and for the command that has started it.

import type { ClientView, Clock, Rockpool } from '@rockpool/client-core';
import type { AgentStatus } from '../control/messages.ts';
import type { SharedFolders } from '../features/shared-folders/shared-folders.ts';
import { AgentError } from '../platform/agent-errors.ts';
import { poolWarnings, warningInWords } from './pool-warnings.ts';
import { waitForView } from './wait-for-view.ts';

/** The wait is short, because `rockpool open` must also work offline. */
const SERVER_WAIT_MS = 2_000;

interface Context {
  readonly rockpool: Rockpool;
  readonly clock: Clock;
  readonly folders: SharedFolders;
}

/** Waits a moment for a server, since only that can say that this device was removed. */
export async function agentStatus(
  { rockpool, clock, folders }: Context,
  gone: AbortSignal,
): Promise<AgentStatus> {
  const timeout = new AbortController();
  const cancel = clock.after(SERVER_WAIT_MS, () => timeout.abort());
  const isSettled = ({ server }: ClientView) =>
    server.status !== 'connecting' || server.isDeviceUnknown;
  await waitForView(rockpool, AbortSignal.any([gone, timeout.signal]), isSettled).catch(() => {});
  cancel();
  const { server, me, pools } = rockpool.view();
  if (server.isDeviceUnknown || me?.isRemoved) throw new AgentError('AGENT_REMOVED');
  const ofPools = poolWarnings(rockpool.view(), folders);
  const warnings = [
    me?.copyWarning,
    me?.cannotConnect,
    me?.signInWarning,
    ...ofPools.map(warningInWords),
  ];
  return {
    server: server.status,
    ...(server.node === undefined ? {} : { node: server.node }),
    pools: pools.length,
    warnings: warnings.filter((warning) => warning !== undefined),
    ...(ofPools.some(({ needsUpdate }) => needsUpdate) && { needsUpdate: true }),
  };
}
