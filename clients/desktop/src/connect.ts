// Provides `import { connect } from 'rockpool'`, a client of a running agent. This module runs in other people's
// programs, so everything that it calls must work in Node 20 and without native modules.

import { AGENT } from './agent/agent-requests.ts';
import { FEATURES } from './features.ts';
import { actionCalls } from './library/action-calls.ts';
import type { Agent, ConnectOptions } from './library/api.ts';
import { Connections } from './library/connections.ts';

export type * from './agent/pool-events.ts';
export type * from './features/broadcasts/api.ts';
export type * from './features/files/api.ts';
export type * from './features/mailbox/api.ts';
export type * from './features/messages/api.ts';
export type * from './features/pools/api.ts';
export type { FolderStatus, Folders } from './features/shared-folders/api.ts';
export type * from './library/api.ts';
export { RockpoolError } from './library/rockpool-error.ts';

/** Connects to the `rockpool agent` of this user. Rejects with AGENT_NOT_RUNNING or AGENT_NOT_LINKED. */
export async function connect(options: ConnectOptions = {}): Promise<Agent> {
  const connections = await Connections.to(options);
  await connections.call((agent) => agent.request(AGENT.pools, {}));
  const parts = await Promise.all(FEATURES.flatMap((it) => it.library?.() ?? []));
  const calls = parts.map((callsOn) => callsOn(connections));
  return Object.assign({ close: () => connections.close() }, actionCalls(connections), ...calls);
}
