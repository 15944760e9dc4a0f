// `import { connect } from 'rockpool'`: a client of a running agent. It runs in other people's programs, so everything that
// it calls must work in Node 20 and without native modules.

import { agentOn } from './agent-client.ts';
import type { Agent, ConnectOptions } from './api.ts';
import { Connections } from './connections.ts';

export type { BroadcastStatus } from '../control/broadcast-messages.ts';
export type * from '../control/pool-events.ts';
export type { Connection, ReportSummary } from '../control/reaching-messages.ts';
export type * from './api.ts';
export type { FolderStatus, Folders } from './folders-api.ts';
export { RockpoolError } from './rockpool-error.ts';

/** Connects to the `rockpool agent` of this user. Rejects with AGENT_NOT_RUNNING or AGENT_NOT_LINKED. */
export async function connect(options: ConnectOptions = {}): Promise<Agent> {
  const agent = agentOn(await Connections.to(options));
  await agent.pools();
  return agent;
}
