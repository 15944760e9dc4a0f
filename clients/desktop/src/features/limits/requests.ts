// The requests of `rockpool limits`, and of the commands that must obey the limits.

import type { Schema } from '@rockpool/protocol';
import { map, oneOf } from '@rockpool/protocol/shape';
import { request, requestTable } from '../../agent/request.ts';
import type { LimitSettings } from './limit-settings.ts';
import { limitsSchema, NO_LIMITS } from './limit-settings.ts';

/** A grant is what a rate allows in this time. */
const GRANT_SECONDS = 0.1;
/** If no rate is set, a command asks again after this many bytes, so that it notices a new limit. */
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
   * For a command that moves bytes itself: waits for its turn among the agent's own transfers, and returns how many bytes it may
   * move. Returns 0 during a pause.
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
