import { KeyRound } from 'lucide-react';
import { useState } from 'react';
import { useServices, useView } from '../../../platform/services.ts';
import { Button } from '../../../ui/button.tsx';
import { Step } from '../../../ui/step.tsx';
import { inLatin } from '../../../ui/typed-code.ts';
import { useAction } from '../../../ui/use-action.ts';
import { PaperKeyField } from '../paper-key-field.tsx';
import { t } from './other-texts.ts';
import { SignInFailure } from './sign-in-failure.tsx';

/** Brings a person back who has lost every passkey. */
export function PaperKeySignIn() {
  const { rockpool } = useServices();
  const { busy, error, run, forgetError } = useAction();
  const { server, capabilities } = useView();
  const isOnline = server.status === 'online';
  const canMakePasskey = capabilities.thisDevice || capabilities.phone || capabilities.securityKey;
  // Creating a passkey can fail although the browser supports it, if the person has nowhere to store one.
  const [hasFailed, setHasFailed] = useState(false);
  const mayDoWithout = !canMakePasskey || hasFailed;
  const isBusy = busy || !isOnline;
  const [typed, setTyped] = useState('');
  const use = async (makesPasskey: boolean) => {
    const used = await run(() => rockpool.recoverAccount(inLatin(typed), makesPasskey));
    const code = used.ok ? undefined : used.error.code;
    // At the limit of devices the passkey has been made, and a second one is not needed.
    if (code?.startsWith('PASSKEY_') || code === 'DEVICE_LIMIT') setHasFailed(true);
  };
  return (
    <Step>
      <form
        className="dialog-form"
        noValidate
        onSubmit={(event) => {
          event.preventDefault();
          void use(true);
        }}
      >
        <p>{t('paper.lead')}</p>
        {error !== undefined && (
          <SignInFailure
            error={error}
            signIn={(removedIds) => rockpool.recoverAccount(inLatin(typed), false, removedIds)}
            onClose={forgetError}
          />
        )}
        <PaperKeyField typed={typed} onChange={setTyped} />
        <div className="welcome-actions">
          <Button look="primary" type="submit" icon={<KeyRound aria-hidden="true" />} busy={isBusy}>
            {t('paper.withPasskey')}
          </Button>
          {mayDoWithout && (
            <Button busy={isBusy} onClick={() => use(false)}>
              {t('paper.withoutPasskey')}
            </Button>
          )}
        </div>
        {mayDoWithout && <p className="small">{t('paper.withoutPasskeyHint')}</p>}
      </form>
    </Step>
  );
}
