// Implements the agent library's `broadcast` method.

import type { Agent } from '../../library/api.ts';
import { chosenPool } from '../../library/choices.ts';
import type { Connections } from '../../library/connections.ts';
import { startBroadcast } from './start-broadcast.ts';

export const library = (connections: Connections): Partial<Agent> => ({
  async broadcast(choice, options) {
    const agent = await connections.open();
    try {
      return await startBroadcast(
        connections,
        agent,
        (await chosenPool(agent, choice)).id,
        options,
      );
    } catch (error) {
      connections.release(agent);
      throw connections.errorFor(error);
    }
  },
});
