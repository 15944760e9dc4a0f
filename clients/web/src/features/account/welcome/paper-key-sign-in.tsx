// The form with which a person who has lost every passkey signs in with the paper key.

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

export function PaperKeySignIn() {
  const { rockpool } = useServices();
  const { busy, error, run, forgetError } = useAction();
  const isOnline = useView().server.status === 'online';
  const isBusy = busy || !isOnline;
  const [typed, setTyped] = useState('');
  const use = (makesPasskey: boolean) =>
    run(() => rockpool.recoverAccount(inLatin(typed), makesPasskey));
  return (
    <Step>
      <form
        className="dialog-form"
        noValidate
        onSubmit={(event) => {
          event.preventDefault();
          if (!isBusy) void use(true);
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
          <Button
            variant="primary"
            type="submit"
            icon={<KeyRound aria-hidden="true" />}
            busy={isBusy}
          >
            {t('paper.withPasskey')}
          </Button>
          {/* Signing in without a new passkey is always offered, because no browser says whether the person has anywhere to store a passkey. */}
          <Button busy={isBusy} onClick={() => use(false)}>
            {t('paper.withoutPasskey')}
          </Button>
        </div>
        <p className="small">{t('paper.withoutPasskeyHint')}</p>
      </form>
    </Step>
  );
}
