// The form field into which a person types their paper key.

import { useId } from 'react';
import { t } from './welcome/other-texts.ts';
import './paper-key-field.css';

const CODE_CHARACTERS = 28;

export function PaperKeyField(props: {
  readonly typed: string;
  readonly onChange: (typed: string) => void;
}) {
  const id = useId();
  return (
    <div className="field">
      <label htmlFor={id}>{t('paper.label')}</label>
      <textarea
        id={id}
        className="paper-key-field"
        rows={2}
        value={props.typed}
        aria-describedby={`${id}-hint`}
        autoCapitalize="characters"
        autoComplete="off"
        spellCheck={false}
        onKeyDown={(event) => {
          // The paper key is printed on two lines, so Enter inserts a line break until the key is complete.
          if (event.key !== 'Enter' || props.typed.replace(/[\s-]/g, '').length < CODE_CHARACTERS)
            return;
          event.preventDefault();
          event.currentTarget.form?.requestSubmit();
        }}
        onChange={({ target }) => props.onChange(target.value)}
      />
      <p id={`${id}-hint`} className="soft small">
        {t('paper.hint')}
      </p>
    </div>
  );
}
