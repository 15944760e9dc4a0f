// Builds the sentence that says who has invited the person to which pool.

import type { Arrival } from '@rockpool/client-core';
import { t } from './texts.ts';

export type InviteNames = Extract<Arrival, { kind: 'invite' }>['names'];

export function invitationInWords({ pool, by }: InviteNames = {}): string {
  if (pool === undefined) return by === undefined ? t('invited.plain') : t('invited.by', { by });
  return by === undefined ? t('invited.pool', { pool }) : t('invited.both', { pool, by });
}
