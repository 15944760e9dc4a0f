// [BOX-18] Whoever ends a log first fetches what its author has left elsewhere. Otherwise those records would count for nobody.

import { logOf } from '../../base/log.ts';
import type { PoolRoom } from '../pool-room.ts';
import { CATCH_UP_MS } from './limits.ts';

/** A removal protects people, so this never takes long, and never fails. */
export function catchUp({ parts, host: { platform } }: PoolRoom): Promise<unknown> {
  const fetched = Promise.all([...parts.values()].map((part) => part.catchUp?.())).catch(
    logOf(platform, 'pool').warning('Waiting records were not fetched before a removal.'),
  );
  return new Promise((resolve) => {
    const cancel = platform.clock.after(CATCH_UP_MS, () => resolve(undefined));
    void fetched.finally(cancel).then(resolve);
  });
}
