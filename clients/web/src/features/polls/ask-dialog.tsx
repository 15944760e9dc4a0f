import { Plus } from 'lucide-react';
import { type FormEvent, useState } from 'react';
import { useServices } from '../../platform/services.ts';
import type { PoolProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { Switch } from '../../ui/switch.tsx';
import { useAction } from '../../ui/use-action.ts';
import { t } from './texts.ts';

// The engine checks these limits again.
const OPTIONS_MIN = 2;
const OPTIONS_MAX = 12;
const OPTION_LENGTH_MAX = 100;
const QUESTION_LENGTH_MAX = 300;

export function AskDialog({ pool, onClose }: PoolProps & { readonly onClose: () => void }) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [question, setQuestion] = useState('');
  const [fields, setFields] = useState(() =>
    Array.from({ length: OPTIONS_MIN }, (_, id) => ({ id, text: '' })),
  );
  const [isMultiple, setMultiple] = useState(false);
  // Empty fields are ignored, so the form needs no way to remove a field.
  const typed = fields.map(({ text }) => text.trim());
  const options = typed.filter((text) => text !== '');
  const isRepeated = (at: number) => typed[at] !== '' && typed.indexOf(typed[at] ?? '') < at;
  const isComplete =
    question.trim() !== '' &&
    options.length >= OPTIONS_MIN &&
    !typed.some((_, at) => isRepeated(at));
  const ask = async (event: FormEvent) => {
    event.preventDefault();
    const poll = { question: question.trim(), options, isMultiple };
    if ((await run(() => rockpool.createPoll(pool.id, poll))).ok) onClose();
  };
  return (
    <Dialog title={t('start')} onClose={onClose}>
      <form className="dialog-form" onSubmit={ask}>
        <TextField
          label={t('question')}
          dir="auto"
          maxLength={QUESTION_LENGTH_MAX}
          value={question}
          onChange={({ target }) => setQuestion(target.value)}
        />
        {fields.map(({ id, text }) => (
          <TextField
            key={id}
            label={t('option', { place: id + 1 })}
            hint={isRepeated(id) ? t('repeated') : undefined}
            dir="auto"
            autoFocus={id >= OPTIONS_MIN}
            maxLength={OPTION_LENGTH_MAX}
            value={text}
            onChange={({ target }) => setFields(fields.with(id, { id, text: target.value }))}
          />
        ))}
        {fields.length < OPTIONS_MAX && (
          <Button
            icon={<Plus aria-hidden="true" />}
            onClick={() => setFields([...fields, { id: fields.length, text: '' }])}
          >
            {t('addOption')}
          </Button>
        )}
        <div>
          <Switch label={t('isMultiple')} isOn={isMultiple} busy={false} onChange={setMultiple}>
            {t('isOpenVote')}
          </Switch>
        </div>
        {error !== undefined && <Failure error={error} />}
        <Button look="primary" type="submit" busy={busy} disabled={!isComplete}>
          {t('ask')}
        </Button>
      </form>
    </Dialog>
  );
}
