// The request of `rockpool limits`, which the commands that transfer files use too.

import type { Shape } from '@rockpool/protocol';
import { map } from '@rockpool/protocol';
import { request, requestTable } from '../../agent/request.ts';
import type { LimitSettings } from './limit-settings.ts';
import { limitsShape, NO_LIMITS } from './limit-settings.ts';

const changes: Shape<Partial<LimitSettings>> = (value) =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? limitsShape({ ...NO_LIMITS, ...value })
    : 'must be a map';

export const LIMITS = requestTable({
  limits: request(map({ changes }), async (input, { transferLimits }) => {
    if (Object.keys(input.changes).length > 0) await transferLimits.change(input.changes);
    return transferLimits.summary();
  }),
});
