// The administrator's form for the operator's contact and privacy notice.

import { type Overview, toCleanLine, toCleanLines } from '@rockpool/protocol';
import { OPERATOR_CONTACT_BYTES_MAX, PRIVACY_NOTICE_BYTES_MAX } from '@rockpool/protocol/limits';
import { type FormEvent, useId, useState } from 'react';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { tooLongInWords } from '../../ui/too-long.ts';
import { useAction } from '../../ui/use-action.ts';
import { t } from './texts.ts';

type Operator = NonNullable<Overview['operator']>;

export function OperatorForm(props: {
  readonly operator: Operator;
  readonly onSaved: () => Promise<void>;
}) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [edits, setEdits] = useState<Partial<Operator>>();
  const [isSaved, setSaved] = useState(false);
  const id = useId();
  const typed = { ...props.operator, ...edits };
  const [contact, notice] = [toCleanLine(typed.contact), toCleanLines(typed.notice).trim()];
  const tooLong =
    tooLongInWords(notice, PRIVACY_NOTICE_BYTES_MAX) ??
    tooLongInWords(contact, OPERATOR_CONTACT_BYTES_MAX);
  const save = async (event: FormEvent) => {
    event.preventDefault();
    if (busy || edits === undefined) return;
    if (!(await run(() => rockpool.administer({ op: 'operator', contact, notice }))).ok) return;
    await props.onSaved();
    setEdits((now) => (now === edits ? undefined : now));
    setSaved(true);
  };
  return (
    <form onSubmit={save}>
      <h3>{t('operator')}</h3>
      <TextField
        label={t('operator.contact')}
        hint={t('operator.contactHint')}
        value={typed.contact}
        bytesMax={OPERATOR_CONTACT_BYTES_MAX}
        onChange={({ target }) => setEdits({ ...edits, contact: target.value })}
      />
      <div className="field">
        <label htmlFor={id}>{t('operator.notice')}</label>
        <textarea
          id={id}
          dir="auto"
          rows={4}
          value={typed.notice}
          onChange={({ target }) => setEdits({ ...edits, notice: target.value })}
        />
      </div>
      {error && <Failure error={error} />}
      <div className="admin-actions">
        <Button type="submit" variant={edits && 'primary'} disabled={tooLong !== undefined}>
          {busy ? t('saving') : t('operator.publish')}
        </Button>
        <p role="status" className="soft small">
          {tooLong ?? t(isSaved && !edits ? 'operator.published' : 'operator.hint')}
        </p>
      </div>
    </form>
  );
}
