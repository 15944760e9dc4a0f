// Handles the agent request that returns the state of a pool's backup.

import { map } from '@rockpool/protocol/schema';
import { anyId, request, requestTable } from '../../agent/request.ts';
import { poolIn } from '../mailbox/requests.ts';

export const BACKUP = requestTable({
  backup: request(map({ pool: anyId }), ({ pool }, { view }) => {
    const { id, name, backup } = poolIn(view, pool);
    const { isOn = false, error, waitsForKey, isSaving } = backup ?? {};
    return {
      pool: { id, name },
      isOn,
      ...(error && { trouble: error }),
      ...(isSaving && { isSaving }),
      ...(waitsForKey && { waitsForKey }),
    };
  }),
});
