// Who has to update, and for what.

import { gainedByUpdate, type MemberView, type PoolView } from '@rockpool/client-core';
import { listInWords } from '../../../ui/words.ts';
import { t } from './texts.ts';

/**
 * A warning before changes of a pool that the first release cannot read. It stops reading the pool's chain there. Undefined if no
 * connected device has that release.
 */
export function updateFirst(
  { members }: Pick<PoolView, 'members'>,
  change: 'invite' | 'membership',
): string | undefined {
  const older = members.filter(({ devices }) => devices.some(({ isOlder }) => isOlder));
  return older.length === 0 ? undefined : t(`update.${change}`, { names: namesOf(older) });
}

/** For example "Needs an update for the mailbox". Undefined if the member's devices lack nothing that this pool uses. */
export function needsUpdate({ devices }: MemberView, hasMailbox: boolean): string | undefined {
  const lacks = gainedByUpdate(devices);
  const used = lacks.filter((it) => hasMailbox || it !== 'mailbox');
  if (used.length === 0) return undefined;
  return t('update.needed', { uses: listInWords(used.map((it) => t(`update.for.${it}`))) });
}

function namesOf(members: readonly MemberView[]): string {
  const others = members.filter(({ isMe }) => !isMe).map(({ name }) => name);
  return listInWords(members.length > others.length ? [...others, t('update.you')] : others);
}
