// Renders the question and the checkbox with which the person decides about sending a file's location.

import { useEffect, useState, useSyncExternalStore } from 'react';
import english from '../../../messages/en/location.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Step } from '../../ui/step.tsx';
import { firstQuestion, subscribeToQuestions } from './open-questions.ts';
import { findLocation, keepsLocation, type LocationFinding } from './photo-location.ts';

const t = texts('location', english);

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
        {files.some(({ type }) => !type.startsWith('video/')) && (
          <p className="soft">{t('question.advice')}</p>
        )}
        <div className="dialog-actions">
          <Button onClick={() => answer(false)}>{t('question.no')}</Button>
          <Button onClick={() => answer(true)}>{t('question.yes')}</Button>
        </div>
      </Step>
    </Dialog>
  );
}

/** Is shown only for an attached file that has or may have a location. */
export function LocationChoice({ file }: { readonly file: File }) {
  const [finding, setFinding] = useState<LocationFinding>();
  useEffect(() => void findLocation(file).then(setFinding), [file]);
  if (finding === undefined) return null;
  return (
    <>
      {finding.rest === 'unsure' && <p className="attachment-note small">{t('rest.unsure')}</p>}
      {finding.withoutLocation !== file && (
        <label className="attachment-location small">
          <input
            type="checkbox"
            defaultChecked={keepsLocation.has(file)}
            onChange={({ target }) => keepsLocation[target.checked ? 'add' : 'delete'](file)}
          />
          {t('send')}
        </label>
      )}
    </>
  );
}
