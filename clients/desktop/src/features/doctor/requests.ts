// Handles the agent request of `rockpool doctor --network`.

import { withoutWording } from '@rockpool/client-core';
import { noInput, request, requestTable, unwrap } from '../../agent/request.ts';

export const DOCTOR = requestTable({
  /** Tests the network and the connections. */
  check: request(noInput, async (_, { rockpool }) =>
    withoutWording(unwrap(await rockpool.checkConnection())),
  ),
});
