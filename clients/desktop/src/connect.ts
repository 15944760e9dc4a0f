// `import { connect } from 'rockpool'`: a client of a running agent. It runs in other people's programs, so everything that
// it calls must work in Node 20 and without native modules.

import { agentOn } from './library/agent-client.ts';
import type { Agent, ConnectOptions } from './library/api.ts';
import { Connections } from './library/connections.ts';

export type * from './agent/pool-events.ts';
export type { BroadcastStatus } from './control/broadcast-messages.ts';
export type { Connection, ReportSummary } from './control/reaching-messages.ts';
export type { FolderStatus, Folders } from './features/shared-folders/api.ts';
export type * from './library/api.ts';
export { RockpoolError } from './library/rockpool-error.ts';

/** Connects to the `rockpool agent` of this user. Rejects with AGENT_NOT_RUNNING or AGENT_NOT_LINKED. */
export async function connect(options: ConnectOptions = {}): Promise<Agent> {
  const agent = agentOn(await Connections.to(options));
  await agent.pools();
  return agent;
}
