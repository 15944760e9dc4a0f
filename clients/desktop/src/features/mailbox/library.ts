// Implements the library's call that returns the state of a pool's mailbox.

import type { Agent } from '../../library/api.ts';
import { chosenPool } from '../../library/choices.ts';
import type { Connections } from '../../library/connections.ts';
import { MAILBOX } from './requests.ts';

export const library = (connections: Connections): Partial<Agent> => ({
  mailbox: (choice) =>
    connections.call(async (agent) => {
      const { id: pool } = await chosenPool(agent, choice);
      return await agent.request(MAILBOX.mailbox, { pool });
    }),
});
