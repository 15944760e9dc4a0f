// Defines the requests of `rockpool limits`, and of the commands that must obey the limits.

import type { Schema } from '@rockpool/protocol';
import { map, oneOf } from '@rockpool/protocol/schema';
import { request, requestTable } from '../../agent/request.ts';
import type { LimitSettings } from './limit-settings.ts';
import { limitsSchema, NO_LIMITS } from './limit-settings.ts';

/** One `grant` request returns as many bytes as the rate limit allows in this time. */
const GRANT_SECONDS = 0.1;
/** If no rate is set, a command asks again after this many bytes, so that the command notices a new limit. */
export const UNLIMITED_GRANT_BYTES = 64 * 1024 * 1024;

const changes: Schema<Partial<LimitSettings>> = (value) =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? limitsSchema({ ...NO_LIMITS, ...value })
    : 'must be a map';

export const LIMITS = requestTable({
  limits: request(map({ changes }), async (input, { transferLimits }) => {
    if (Object.keys(input.changes).length > 0) await transferLimits.change(input.changes);
    return transferLimits.summary();
  }),
  /**
   * Serves a command that transfers bytes in its own process. The request is queued with the agent's own transfers, and
   * returns how many bytes the command may transfer, or 0 during a pause.
   */
  grant: request(
    map({ direction: oneOf('up', 'down') }),
    async ({ direction }, { transferLimits }) => {
      if (transferLimits.isPaused) return 0;
      const rate = transferLimits.summary()[direction];
      const bytes = rate === 0 ? UNLIMITED_GRANT_BYTES : Math.ceil(rate * GRANT_SECONDS);
      await transferLimits.acquire(direction, bytes);
      return bytes;
    },
  ),
});
