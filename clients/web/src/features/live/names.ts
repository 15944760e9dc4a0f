// Names and titles as parts of plain sentences.

import type { Id, PoolView } from '@rockpool/client-core';
import { distinctName } from '../../ui/distinct-name.ts';

/** Hebrew, Arabic and the other scripts that run from right to left. */
const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc]/;

/** What `<bdi>` does, for a name or title in a plain sentence: keeps its direction from reordering the words around it. */
export function isolated(text: string): string {
  const isSafe = document.dir !== 'rtl' && !RIGHT_TO_LEFT.test(text);
  return isSafe ? text : `\u2068${text}\u2069`;
}

export function nameOf(pool: PoolView | undefined, userId: Id): string {
  const member = pool?.members.find((it) => it.userId === userId);
  return pool && member ? isolated(distinctName(member, pool.members)) : '';
}
