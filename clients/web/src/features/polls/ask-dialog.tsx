// The dialog in which a member writes a new poll.

import { Plus } from 'lucide-react';
import { type FormEvent, type KeyboardEvent, useState } from 'react';
import { isImeComposing } from '../../shell/composer/message-field.ts';
import { useFormDraft } from '../../shell/composer/use-form-draft.ts';
import { useSendFromForm } from '../../shell/composer/use-outbox.ts';
import type { PoolProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { TextField } from '../../ui/field.tsx';
import { Switch } from '../../ui/switch.tsx';
import { t } from './texts.ts';

// The engine checks these limits again.
const OPTIONS_MIN = 2;
const OPTIONS_MAX = 12;
const OPTION_LENGTH_MAX = 100;
const QUESTION_LENGTH_MAX = 300;

const EMPTY = { question: '', fields: ['', ''], isMultiple: false };

export function NewPollDialog({ pool, onClose }: PoolProps & { readonly onClose: () => void }) {
  const send = useSendFromForm(pool, 'public');
  const { form, change, clear } = useFormDraft(pool.id, 'poll', EMPTY);
  const { question, fields, isMultiple } = form;
  // Only a newly added field gets the focus, not a field that was restored from a stored draft.
  const [firstCount] = useState(fields.length);
  // Empty fields are ignored, so the form needs no way to remove a field.
  const typed = fields.map((text) => text.trim());
  const options = typed.filter((text) => text !== '');
  const isRepeated = (at: number) => typed[at] !== '' && typed.indexOf(typed[at] ?? '') < at;
  const isComplete =
    question.trim() !== '' &&
    options.length >= OPTIONS_MIN &&
    !typed.some((_, at) => isRepeated(at));
  const ask = (event: FormEvent) => {
    event.preventDefault();
    const poll = { question: question.trim(), options, isMultiple };
    send({ text: poll.question, newPoll: poll }, () => {
      clear();
      onClose();
    });
  };
  const addField = () => change({ fields: [...fields, ''] });
  /** Enter moves to the next answer instead of submitting, because a poll that is sent too early cannot be edited. */
  const onKeyDown = (event: KeyboardEvent<HTMLInputElement>) => {
    if (event.key !== 'Enter' || isImeComposing(event)) return;
    event.preventDefault();
    const field = event.currentTarget;
    const all = [...(field.form?.querySelectorAll<HTMLElement>('[enterkeyhint]') ?? [])];
    const next = all[all.indexOf(field) + 1];
    if (next) next.focus();
    else if (field.value.trim() !== '' && fields.length < OPTIONS_MAX) addField();
    else field.form?.querySelector<HTMLElement>('[type=submit]')?.focus();
  };
  const typing = { dir: 'auto', enterKeyHint: 'next', onKeyDown } as const;
  return (
    <Dialog title={t('start')} onClose={onClose}>
      <form className="dialog-form" onSubmit={ask}>
        <TextField
          label={t('question')}
          {...typing}
          maxLength={QUESTION_LENGTH_MAX}
          value={question}
          onChange={({ target }) => change({ question: target.value })}
        />
        {[...fields.entries()].map(([id, text]) => (
          <TextField
            key={id}
            label={t('option', { place: id + 1 })}
            hint={isRepeated(id) ? t('repeated') : undefined}
            {...typing}
            autoFocus={id >= firstCount}
            maxLength={OPTION_LENGTH_MAX}
            value={text}
            onChange={({ target }) => change({ fields: fields.with(id, target.value) })}
          />
        ))}
        {fields.length < OPTIONS_MAX && (
          <Button icon={<Plus aria-hidden="true" />} onClick={addField}>
            {t('addOption')}
          </Button>
        )}
        <div>
          <Switch
            label={t('isMultiple')}
            isOn={isMultiple}
            busy={false}
            onChange={(isOn) => change({ isMultiple: isOn })}
          >
            {t('isOpenVote')}
          </Switch>
        </div>
        <Button variant="primary" type="submit" disabled={!isComplete}>
          {t('ask')}
        </Button>
      </form>
    </Dialog>
  );
}
