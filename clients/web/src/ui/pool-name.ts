// Chooses the name under which a pool is shown.

import type { PoolView } from '@rockpool/client-core';
import { fromEngine } from '../platform/language/language.ts';
import { shownName } from './distinct-name.ts';
import { lacksHistory } from './lacks-history.ts';
import { t } from './texts.ts';

/** "My devices" is the pool whose id equals its member's user id. Its name comes from the engine, and is translated. */
export function poolName(pool: PoolView): string {
  if (pool.members[0]?.userId === pool.id) return fromEngine(pool, 'name');
  if (pool.chat !== undefined) return shownName(pool.chat.partner);
  if (!pool.hasInventedName) return pool.name;
  const placeholder = lacksHistory(pool) ? t('nameUnknown') : t('unnamedPool');
  return pool.invitedAs?.pool ?? placeholder;
}
