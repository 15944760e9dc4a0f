// A call's entry in the conversation, which shows its outcome and duration.

import { PhoneIncoming, PhoneMissed, PhoneOutgoing } from 'lucide-react';
import { useServices } from '../../platform/services.ts';
import type { MessageBodyProps } from '../../shell/feature.ts';
import { usePool } from '../../shell/live/live-frames.tsx';
import { useMessageContext } from '../../shell/message/message-context.ts';
import { beginningOf } from '../../shell/message/quote.tsx';
import { maySend, mayWrite } from '../../shell/rights.ts';
import { Button } from '../../ui/button.tsx';
import { countdownInWords } from '../../ui/words.ts';
import { joinCall } from '../calls/calling.ts';
import { t } from './texts.ts';
import './ringing.css';

export function CallLine({ entry, tabIndex, mark }: MessageBodyProps) {
  const { state, seconds } = entry.ring ?? {};
  const Icon = entry.mine ? PhoneOutgoing : state === 'missed' ? PhoneMissed : PhoneIncoming;
  const wasInVain = state === 'missed' || state === 'unanswered' || state === 'declined';
  return (
    <div className="ringing-line" data-state={state}>
      <Icon aria-hidden="true" />
      <span>
        {beginningOf(entry)}
        {seconds !== undefined && ` · ${countdownInWords(seconds * 1000)}`}
      </span>
      {wasInVain && <CallBack isMine={entry.mine} tabIndex={tabIndex} />}
      {mark}
    </div>
  );
}

/** The button is hidden while a call is running, because the bar above the conversation then leads into the call. */
function CallBack({ isMine, tabIndex }: { readonly isMine: boolean; readonly tabIndex: number }) {
  const { rockpool } = useServices();
  const { pool } = usePool(useMessageContext().poolId);
  if (pool === undefined || pool.callers || !mayWrite(pool) || !maySend(pool)) return null;
  return (
    <Button variant="quiet" tabIndex={tabIndex} onClick={() => joinCall(rockpool, pool.id)}>
      {t(isMine ? 'callAgain' : 'callBack')}
    </Button>
  );
}
