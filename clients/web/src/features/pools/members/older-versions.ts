// A warning before changes of a pool that the first release cannot read. It stops reading the pool's chain there.

import type { PoolView } from '@rockpool/client-core';
import { listInWords } from '../../../ui/words.ts';
import { t } from './texts.ts';

/** Undefined if no connected device has an older version. */
export function updateFirst(
  { members }: Pick<PoolView, 'members'>,
  change: 'invite' | 'membership',
): string | undefined {
  const older = members.filter(({ devices }) => devices.some(({ isOlder }) => isOlder));
  if (older.length === 0) return undefined;
  const people = older.filter(({ isMe }) => !isMe).map(({ name }) => name);
  const names = listInWords(older.length > people.length ? [...people, t('update.you')] : people);
  return t(`update.${change}`, { names });
}
