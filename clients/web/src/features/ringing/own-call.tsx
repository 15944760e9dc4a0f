// The status line and ring tone for the caller of an outgoing call.

import type { PoolProps } from '../../shell/feature.ts';
import { nameOf } from '../../shell/live/live-frames.tsx';
import { listInWords } from '../../ui/words.ts';
import { useTone } from '../calls/use-tone.ts';
import { t } from './texts.ts';
import './ringing.css';

/** Tells the caller whether the call is ringing, declined or unanswered, until somebody joins. */
export function OwnCall({ pool }: PoolProps) {
  const { state, declinedBy = [] } = pool.ownCall ?? {};
  useTone(state === 'calling' ? 'outgoing' : undefined);
  if (state === 'accepted') return null;
  const names = listInWords(declinedBy.map((userId) => nameOf(pool, userId)));
  return (
    <p className="ringing-status" role="status">
      {declinedBy.length > 0 && t('declined', { names, count: declinedBy.length })}{' '}
      {state === 'calling' && t('ringing')}
      {state === 'unanswered' && t('noAnswer')}
    </p>
  );
}
