import type { PoolView } from '@rockpool/client-core';
import { fromEngine } from '../platform/language/language.ts';

/** "My devices", whose id is its person's, is named by the engine; other pools by people. */
export function poolName(pool: PoolView): string {
  return pool.members[0]?.userId === pool.id ? fromEngine(pool, 'name') : pool.name;
}
