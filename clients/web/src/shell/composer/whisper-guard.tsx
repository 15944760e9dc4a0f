// Keeps the answer to a whisper from going to everybody by mistake.

import type { Id, PoolView } from '@rockpool/client-core';
import { Users, X } from 'lucide-react';
import { useState } from 'react';
import { Button, IconButton } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import { whisperPartners } from '../rights.ts';
import { thenWrite } from './composer-notes.tsx';
import type { Draft } from './draft.ts';
import { t } from './texts.ts';
import { unansweredWhisper } from './unanswered-whisper.ts';
import type { Sending } from './use-sending.ts';

/** While a whisper is unanswered, `note` says so, and `sending` asks before it sends to everybody. */
export function useWhisperGuard(pool: PoolView, draft: Draft, sending: Sending) {
  const [settledId, setSettledId] = useState<Id>();
  const [isAsking, setAsking] = useState(false);
  // Whoever replies to a message of the pool has chosen the audience.
  const isForAll = !draft.whisperTo && !draft.edit && !draft.replyTo;
  const whisper = isForAll ? unansweredWhisper(pool) : undefined;
  const author = whisperPartners(pool).find(({ userId }) => userId === whisper?.author.userId);
  if (whisper === undefined || author === undefined || whisper.id === settledId) {
    if (isAsking) setAsking(false);
    return { sending };
  }
  const name = shownName(author);
  const whisperBack = () => thenWrite(() => draft.whisper(author.userId));
  const settle = () => thenWrite(() => setSettledId(whisper.id));
  const sendToAll = () => {
    settle();
    sending.send();
  };
  const note = (
    <div className="composer-note small">
      <Users aria-hidden="true" />
      <p>{t('guard.note')}</p>
      <Button look="quiet" onClick={whisperBack}>
        {t('guard.back')}
      </Button>
      <IconButton label={t('guard.dismiss')} icon={<X />} onClick={settle} />
      {isAsking && (
        <Dialog title={t('guard.title')} onClose={() => setAsking(false)}>
          <p>{t('guard.question', { name })}</p>
          <div className="dialog-actions">
            <Button onClick={sendToAll}>{t('guard.toAll')}</Button>
            <Button look="primary" onClick={whisperBack}>
              {t('guard.instead')}
            </Button>
          </div>
        </Dialog>
      )}
    </div>
  );
  return { note, sending: { ...sending, send: () => setAsking(sending.canSend) } };
}
