// The page that is shown once, after a person has closed their account.

import { useView } from '../../../platform/services.ts';
import { Button } from '../../../ui/button.tsx';
import { OperatorContact } from '../../../ui/operator.tsx';
import { WelcomeFrame } from '../../../ui/welcome-frame.tsx';
import { t } from './other-texts.ts';

export function AccountClosed() {
  const { register } = useView().server;
  const way = register === 'everybody' || register === 'admin' ? register : 'invited';
  return (
    <WelcomeFrame title={t('closed.title')}>
      <p role="status">{t('closed.effect')}</p>
      <p>{t('closed.remains')}</p>
      <p>
        {t(`beginAnew.${way}`)} {t('closed.anotherAccount')}
        {way === 'admin' && <OperatorContact />}
      </p>
      <div className="welcome-actions">
        <Button variant="primary" onClick={() => location.reload()}>
          {t('closed.goOn')}
        </Button>
      </div>
    </WelcomeFrame>
  );
}
