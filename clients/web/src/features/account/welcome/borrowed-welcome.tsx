// The page that signs in on somebody else's computer, for a limited time.

import { KeyRound } from 'lucide-react';
import { useState } from 'react';
import { useServices, useView } from '../../../platform/services.ts';
import { Button } from '../../../ui/button.tsx';
import { SelectField } from '../../../ui/select-field.tsx';
import { useAction } from '../../../ui/use-action.ts';
import { WelcomeFrame } from '../../../ui/welcome-frame.tsx';
import { t } from './other-texts.ts';
import { SignInFailure } from './sign-in-failure.tsx';

const HOUR_MS = 3_600_000;
const HOURS = [1, 4, 12, 24] as const;

export function BorrowedWelcome() {
  const { rockpool } = useServices();
  const { server } = useView();
  const { busy, error, run, forgetError } = useAction();
  const [hours, setHours] = useState<number>(HOURS[0]);
  return (
    <WelcomeFrame title={t('borrowed.title')}>
      <p>{t('borrowed.lead')}</p>
      {error !== undefined && (
        <SignInFailure
          error={error}
          signIn={(removedIds) => rockpool.signIn(hours * HOUR_MS, removedIds)}
          onClose={forgetError}
        />
      )}
      <SelectField
        label={t('borrowed.duration')}
        value={hours}
        options={HOURS.map((value) => ({ value, text: t('borrowed.hours', { count: value }) }))}
        onChoose={setHours}
      />
      <div className="welcome-actions">
        <Button
          variant="primary"
          icon={<KeyRound aria-hidden="true" />}
          busy={busy || server.status !== 'online'}
          onClick={() => run(() => rockpool.signIn(hours * HOUR_MS))}
        >
          {t('borrowed.signIn')}
        </Button>
      </div>
      <p className="soft small">
        {t('borrowed.caution')} <a href="/">{t('borrowed.isMine')}</a>
      </p>
    </WelcomeFrame>
  );
}
