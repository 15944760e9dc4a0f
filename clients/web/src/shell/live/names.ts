// Names as parts of plain sentences.

import type { Id, PoolView } from '@rockpool/client-core';
import { isolated } from '../../platform/language/isolated.ts';
import { distinctName } from '../../ui/distinct-name.ts';

export function nameOf(pool: PoolView | undefined, userId: Id): string {
  const member = pool?.members.find((it) => it.userId === userId);
  return pool && member ? isolated(distinctName(member, pool.members)) : '';
}
