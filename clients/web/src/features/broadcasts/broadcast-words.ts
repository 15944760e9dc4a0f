// Builds the line that says who is broadcasting, and under which title.

import type { BroadcastView, PoolView } from '@rockpool/client-core';
import { isolated } from '../../platform/language/isolated.ts';
import { nameOf } from '../../shell/live/live-frames.tsx';
import { t } from './texts.ts';

export function broadcastInWords(
  pool: PoolView | undefined,
  { userId, title }: BroadcastView,
): string {
  const name = nameOf(pool, userId);
  return title === '' ? t('isLive', { name }) : t('isLiveWith', { name, title: isolated(title) });
}
