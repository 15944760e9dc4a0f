// The steps with which a signed-in device adds a new device to the account.

import type { ActionError } from '@rockpool/client-core';
import { useId, useState } from 'react';
import { isAtPhoneAddress } from '../../platform/address-kind.ts';
import { rich } from '../../platform/language/rich.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { pageError } from '../../ui/own-error.ts';
import { Step } from '../../ui/step.tsx';
import { useAction } from '../../ui/use-action.ts';
import { CompareDigits } from './compare-digits.tsx';
import { hasOnlyOnePasskey } from './lost-devices.ts';
import { caretInCode, groupCode, isWholeCode } from './pairing-code.ts';
import { PhoneAddress } from './phone-address.tsx';
import { t } from './texts.ts';
import './pairing.css';

/** After these errors the same pairing code may still work. After any other error, a new code is needed. */
const ERRORS_THAT_KEEP_CODE: readonly ActionError['code'][] = [
  'LINK_UNKNOWN',
  'LINK_BUSY',
  'OFFLINE',
];

interface Props {
  readonly onEnd: () => void;
  readonly onCreatePaperKey: () => void;
}

/** Shows the steps that add a device: entering its code or scanning its link, comparing digits, and the result. */
export function AddDevice(props: Props) {
  const { rockpool } = useServices();
  const { arrival, linking } = useView();
  const { busy, error: failure, run } = useAction();
  // A cancellation is not reported as an error to the person who cancelled.
  const error = failure?.code === 'LINK_CANCELLED' ? undefined : failure;
  const [code, setCode] = useState('');
  const [added, setAdded] = useState(false);

  const add = async (typed?: string) => {
    const result = await run(() => rockpool.addDevice(typed));
    if (result.ok) setAdded(true);
    else if (!ERRORS_THAT_KEEP_CODE.includes(result.error.code)) setCode('');
  };
  const cancel = () => rockpool.cancelLinking();

  if (added) return <Added {...props} />;
  switch (linking?.step) {
    case 'comparing':
      return <CompareDigits linking={linking} onAnswer={rockpool.answerDigits} onCancel={cancel} />;
    case 'adding':
      return <Waiting key="adding" words={t('add.adding')} />;
    case 'finding':
      return <Waiting key="finding" words={t('add.finding')} onCancel={cancel} />;
    default:
  }
  if (busy) return <Waiting key="finding" words={t('add.finding')} onCancel={cancel} />;
  return arrival.kind === 'newDevice' ? (
    <ConfirmScannedLink error={error} onGo={() => add()} onCancel={props.onEnd} />
  ) : (
    <CodeForm
      code={code}
      error={error}
      onCode={setCode}
      onFind={() => add(code)}
      onCancel={props.onEnd}
    />
  );
}

/** Asks before pairing with the device of a scanned link, because somebody else may have sent that link. */
function ConfirmScannedLink(props: {
  readonly error: ActionError | undefined;
  readonly onGo: () => void;
  readonly onCancel: () => void;
}) {
  return (
    <Step>
      {props.error !== undefined && <Failure error={props.error} />}
      <p data-first tabIndex={-1}>
        {t('add.scanned')}
      </p>
      <Caution>{t('add.scannedCaution')}</Caution>
      <div className="dialog-actions">
        <Button onClick={props.onCancel}>{t('add.refuse')}</Button>
        <Button onClick={props.onGo}>{t('add.showDigits')}</Button>
      </div>
    </Step>
  );
}

function Waiting(props: { readonly words: string; readonly onCancel?: () => void }) {
  return (
    <Step>
      <p data-first tabIndex={-1}>
        {props.words}
      </p>
      {props.onCancel !== undefined && (
        <div className="dialog-actions">
          <Button onClick={props.onCancel}>{t('cancel')}</Button>
        </div>
      )}
    </Step>
  );
}

/**
 * Reports success, and offers to create a paper key. That needs a passkey, which this device probably has. The newly
 * paired device has none, and if it is an agent it never will.
 */
function Added({ onEnd, onCreatePaperKey }: Props) {
  const { me } = useView();
  const wordsId = useId();
  const offersPaper = me !== undefined && hasOnlyOnePasskey(me) && !isAtPhoneAddress();
  return (
    <Step>
      <div id={wordsId} className="dialog-form">
        <p>{rich(t, 'add.done')}</p>
        {offersPaper && <Caution>{t('add.secondWay')}</Caution>}
      </div>
      <div className="dialog-actions">
        <Button
          variant={offersPaper ? 'plain' : 'primary'}
          onClick={onEnd}
          aria-describedby={wordsId}
        >
          {t('add.showAll')}
        </Button>
        {offersPaper && (
          <Button variant="primary" onClick={onCreatePaperKey} aria-describedby={wordsId}>
            {t('paper.create')}
          </Button>
        )}
      </div>
    </Step>
  );
}

/** The form for the code that the new device shows. */
function CodeForm(props: {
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
            // The value is formatted during the event, because otherwise React moves the cursor to the end.
            target.value = groupCode(target.value);
            target.setSelectionRange(caret, caret);
            setIncomplete(false);
            props.onCode(target.value);
          }}
        />
        <Caution>{t('code.caution')}</Caution>
        <div className="dialog-actions">
          <Button onClick={props.onCancel}>{t('cancel')}</Button>
          <Button variant="primary" type="submit">
            {t('code.find')}
          </Button>
        </div>
      </form>
    </Step>
  );
}

const INCOMPLETE = pageError(t, 'incompleteCode');
