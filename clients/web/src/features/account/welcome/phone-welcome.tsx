// The welcome page for a phone that opens Rockpool at an IP address on the local network.

import { rich } from '../../../platform/language/rich.ts';
import { useServices, useView } from '../../../platform/services.ts';
import { Button } from '../../../ui/button.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { LanguageField } from '../../../ui/language-field.tsx';
import { useAction } from '../../../ui/use-action.ts';
import { WelcomeFrame } from '../../../ui/welcome-frame.tsx';
import { PairThisDevice } from '../pair-this-device.tsx';
import { t as phoneText } from './other-texts.ts';
import { t } from './texts.ts';

/** Browsers allow no passkeys at an IP address, so the page offers only pairing. */
export function PhoneWelcome() {
  const { rockpool } = useServices();
  const { server, linking, arrival } = useView();
  const { busy, error, run } = useAction();
  if (linking !== undefined) {
    return (
      <WelcomeFrame title={t('addThisDevice')}>
        <PairThisDevice />
      </WelcomeFrame>
    );
  }
  const needsAccount = server.unclaimed || arrival.kind === 'invite';
  return (
    <WelcomeFrame title={phoneText('phone.title')}>
      <p>{phoneText(needsAccount ? 'phone.noAccount' : 'phone.lead')}</p>
      {error !== undefined && error.code !== 'LINK_CANCELLED' && <Failure error={error} />}
      {/* The button is shown even while the servers have no account, because this page is not told when the first account is created. */}
      <Button
        variant="primary"
        busy={busy || server.status !== 'online'}
        onClick={() => run(() => rockpool.linkThisDevice())}
      >
        {t('pair')}
      </Button>
      {server.status !== 'online' && (
        <p role="status" className="soft small">
          {t(server.status === 'connecting' ? 'connecting' : 'offline')}
        </p>
      )}
      <LanguageField />
      <p className="welcome-promise">
        {rich(phoneText, 'phone.certificate', {
          link: (text) => <a href="/rockpool.crt">{text}</a>,
        })}
      </p>
    </WelcomeFrame>
  );
}
