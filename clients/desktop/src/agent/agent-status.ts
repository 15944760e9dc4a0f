// The state of the running agent, for `rockpool status --agent` and for the command that has started it.

import type { ClientView, Clock, Rockpool } from '@rockpool/client-core';
import { AgentError } from '../agent-errors.ts';
import type { AgentStatus } from '../control/messages.ts';
import { waitForView } from './wait-for-view.ts';

/** The wait is short, because `rockpool open` must also work offline. */
const SERVER_WAIT_MS = 2_000;

/** Waits a moment for a server, since only that can say that this device was removed. */
export async function agentStatus(
  { rockpool, clock }: { readonly rockpool: Rockpool; readonly clock: Clock },
  gone: AbortSignal,
): Promise<AgentStatus> {
  const timeout = new AbortController();
  const cancel = clock.after(SERVER_WAIT_MS, () => timeout.abort());
  const isSettled = ({ server }: ClientView) =>
    server.status !== 'connecting' || server.isDeviceUnknown;
  await waitForView(rockpool, AbortSignal.any([gone, timeout.signal]), isSettled).catch(() => {});
  cancel();
  const { server, me, pools } = rockpool.view();
  if (server.isDeviceUnknown) throw new AgentError('AGENT_REMOVED');
  const warnings = [me?.copyWarning, me?.cannotConnect, me?.signInWarning];
  return {
    server: server.status,
    ...(server.node === undefined ? {} : { node: server.node }),
    pools: pools.length,
    warnings: warnings.filter((warning) => warning !== undefined),
  };
}
