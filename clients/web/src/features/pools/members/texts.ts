// The translated texts about a pool's members.

import type { MemberView } from '@rockpool/client-core';
import english from '../../../../messages/en/members.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';
import { presenceOf } from '../../../ui/presence.ts';

export const t = texts('members', english);

export function presenceInWords(member: MemberView): string {
  const state: 'deleted' | 'online' | 'away' | 'offline' = member.isDeleted
    ? 'deleted'
    : presenceOf(member);
  return t(state);
}
