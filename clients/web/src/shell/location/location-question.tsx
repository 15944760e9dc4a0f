import { useSyncExternalStore } from 'react';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Step } from '../../ui/step.tsx';
import { firstQuestion, subscribeToQuestions } from './open-questions.ts';
import { t } from './texts.ts';

/** No button has the focus, because the question may appear while the person is typing. */
export function LocationQuestion() {
  const question = useSyncExternalStore(subscribeToQuestions, firstQuestion);
  if (question === undefined) return null;
  const { id, files, answer } = question;
  const values = { name: files[0]?.name ?? '', others: files.length - 1 };
  return (
    <Dialog key={id} title={t('question.title')} onClose={() => answer(false)}>
      <Step>
        <Caution>{t('question.reason', values)}</Caution>
        <p className="soft">{t('question.advice')}</p>
        <div className="dialog-actions">
          <Button onClick={() => answer(false)}>{t('question.no')}</Button>
          <Button onClick={() => answer(true)}>{t('question.yes')}</Button>
        </div>
      </Step>
    </Dialog>
  );
}
