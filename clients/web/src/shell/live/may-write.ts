import type { PoolView } from '@rockpool/client-core';

/** Who may write may also start a call, broadcast and draw. */
export const mayWrite = (pool: PoolView) =>
  pool.rules?.writers !== 'owners' || pool.role === 'owner';
