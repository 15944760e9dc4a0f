// The notice and the dialogs that stop a reply to a whisper from going to everybody by mistake.

import type { PoolView } from '@rockpool/client-core';
import { Users, X } from 'lucide-react';
import { useEffect } from 'react';
import { places } from '../../platform/place/use-place.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import { useObservable } from '../../ui/observable.ts';
import { poolName } from '../../ui/pool-name.ts';
import {
  audienceQuestion,
  dismissedWhispers,
  dismissWhisperWarning,
  openWhisper,
} from './choose-audience.ts';
import { changeAndFocusField } from './composer-notices.tsx';
import type { Draft } from './draft.ts';
import { t } from './texts.ts';

export function WhisperGuardNotice({
  pool,
  draft,
}: {
  readonly pool: PoolView;
  readonly draft: Draft;
}) {
  useObservable(dismissedWhispers);
  const whisper = draft.edit ? undefined : openWhisper(pool, draft, 'field');
  if (whisper === undefined) return null;
  return (
    <div className="composer-note small">
      <Users aria-hidden="true" />
      <p>{t('guard.note')}</p>
      <Button
        variant="quiet"
        onClick={() => changeAndFocusField(() => draft.whisper(whisper.author.userId))}
      >
        {t('guard.back')}
      </Button>
      <IconButton
        label={t('guard.dismiss')}
        icon={<X />}
        onClick={() => changeAndFocusField(() => dismissWhisperWarning(whisper))}
      />
    </div>
  );
}

export function AudienceDialog() {
  const question = useObservable(audienceQuestion);
  // Navigation cancels the question, because Back closes the form or the pool that the question is about.
  useEffect(() => question && places.subscribe(question.cancel), [question]);
  if (question === undefined) return null;
  if (question.kind === 'refused') {
    return (
      <Dialog title={t('guard.refused')} onClose={question.cancel}>
        <p>{t('guard.onlyPublic')}</p>
        <div className="dialog-actions">
          <Button onClick={question.stopWhispering}>{t('whisper.stop')}</Button>
        </div>
      </Dialog>
    );
  }
  const { author, pool, way, sendToAll, whisperBack, cancel } = question;
  const answer = (run: () => void) => (way === 'field' ? () => changeAndFocusField(run) : run);
  return (
    <Dialog key={pool.id} title={t('guard.title')} onClose={cancel}>
      <p>{t('guard.question', { name: shownName(author), pool: poolName(pool) })}</p>
      <div className="dialog-actions audience-actions">
        <Button onClick={answer(sendToAll)}>{t('guard.toAll')}</Button>
        <Button variant="primary" onClick={whisperBack ? answer(whisperBack) : cancel}>
          {t(whisperBack ? 'guard.instead' : 'guard.keep')}
        </Button>
      </div>
    </Dialog>
  );
}
