import type { ActionError } from '@rockpool/client-core';
import { useState } from 'react';
import { rich } from '../../platform/language/rich.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { ownError } from '../../ui/own-error.ts';
import { Step } from '../../ui/step.tsx';
import { caretInCode, groupCode, isWholeCode } from './pairing-code.ts';
import { PhoneAddress } from './phone-address.tsx';
import { t } from './texts.ts';

/** The form for the code that the new device shows. */
export function CodeForm(props: {
  readonly code: string;
  readonly error: ActionError | undefined;
  readonly onCode: (code: string) => void;
  readonly onFind: () => void;
  readonly onCancel: () => void;
}) {
  const { code, error } = props;
  const [incomplete, setIncomplete] = useState(false);
  return (
    <Step>
      <form
        className="dialog-form"
        noValidate
        onSubmit={(event) => {
          event.preventDefault();
          setIncomplete(!isWholeCode(code));
          if (isWholeCode(code)) props.onFind();
        }}
      >
        {error !== undefined && !incomplete && <Failure error={error} />}
        {incomplete && <Failure error={INCOMPLETE} />}
        <PhoneAddress />
        <div>
          <p>{t('code.shown')}</p>
          <ul className="link-places">
            <li>{rich(t, 'code.inTerminal', { command: <code>rockpool agent</code> })}</li>
            <li>{t('code.inBrowser')}</li>
          </ul>
        </div>
        <TextField
          label={t('code.label')}
          className="link-code-field"
          hint={t('code.hint')}
          value={code}
          required
          autoCapitalize="characters"
          spellCheck={false}
          onChange={({ target }) => {
            const caret = caretInCode(target.value, target.selectionStart ?? target.value.length);
            // Format the value during the event; otherwise React moves the cursor to the end.
            target.value = groupCode(target.value);
            target.setSelectionRange(caret, caret);
            setIncomplete(false);
            props.onCode(target.value);
          }}
        />
        <Caution>{t('code.caution')}</Caution>
        <div className="dialog-actions">
          <Button onClick={props.onCancel}>{t('cancel')}</Button>
          <Button look="primary" type="submit">
            {t('code.find')}
          </Button>
        </div>
      </form>
    </Step>
  );
}

const INCOMPLETE = ownError(t, 'incompleteCode');
