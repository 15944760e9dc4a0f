// Calls the actions that program-actions.ts offers. That module is not imported here, because it would make a command
// load the declarations of the whole engine.

import type { ProgramActionName, Rockpool } from '@rockpool/client-core';
import type { AgentConnection } from './control-client.ts';
import type { ActionValue } from './pool-events.ts';

/** This declaration is only a stub. The agent checks the input and runs its own declaration of the request. */
const ACTION = { op: 'action', input: () => undefined, run: (): unknown => undefined };

/** Runs an action in the agent. */
export function act<Name extends ProgramActionName>(
  agent: AgentConnection,
  name: Name,
  ...args: Parameters<Rockpool[Name]>
) {
  // Trailing undefined arguments are dropped, because JSON would turn them into null.
  const given = args.slice(0, args.findLastIndex((it) => it !== undefined) + 1);
  return agent.request(ACTION, { name, args: given }).then((it) => it ?? undefined) as Promise<
    ActionValue<Name>
  >;
}
