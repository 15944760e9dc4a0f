import type { BroadcastView, PoolView } from '@rockpool/client-core';
import english from '../../../messages/en/broadcast-bar.json' with { type: 'json' };
import { isolated } from '../../platform/language/isolated.ts';
import { texts } from '../../platform/language/texts.ts';
import { nameOf } from '../../shell/live/live-frames.tsx';

const t = texts('broadcast-bar', english);

export function broadcastInWords(
  pool: PoolView | undefined,
  { userId, title }: BroadcastView,
): string {
  const name = nameOf(pool, userId);
  return title === '' ? t('isLive', { name }) : t('isLiveWith', { name, title: isolated(title) });
}
