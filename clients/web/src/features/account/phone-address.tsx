// Shows the address at which a phone opens this Rockpool, or what must be set up before a phone can.

import { isAtPhoneAddress, useOriginForPhone } from '../../platform/address-kind.ts';
import { rich } from '../../platform/language/rich.ts';
import { useView } from '../../platform/services.ts';
import { QrCode } from '../../ui/qr-code.tsx';
import { t } from './texts.ts';
import './phone-address.css';

export function PhoneAddress() {
  const { phoneOrigin, status } = useView().server;
  const origin = useOriginForPhone();
  if (origin === undefined && status !== 'online') {
    return <p className="phone-address small">{t('phone.whenOnline')}</p>;
  }
  if (origin === undefined) {
    const values = {
      clone: <code>npm start -- --phone</code>,
      up: <code>rockpool up --phone</code>,
    };
    return <p className="phone-address small">{rich(t, 'phone.needed', values)}</p>;
  }
  const warns = phoneOrigin !== undefined || isAtPhoneAddress();
  return (
    <div className="phone-address small">
      <QrCode text={origin} label={t('phone.qrCode')} />
      <p>{rich(t, warns ? 'phone.openLocal' : 'phone.open', { address: <code>{origin}</code> })}</p>
    </div>
  );
}
