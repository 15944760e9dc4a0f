// The switch that hides this device's IP address from other devices.

import { fromEngine } from '../../platform/language/language.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Caution } from '../../ui/caution.tsx';
import { Failure } from '../../ui/failure.tsx';
import { Switch } from '../../ui/switch.tsx';
import { useAction } from '../../ui/use-action.ts';
import { t } from './texts.ts';

/** While the address is hidden, other devices reach this device only through a relay. */
export function HideAddress() {
  const { rockpool } = useServices();
  const { me } = useView();
  const { busy, error, run } = useAction();
  if (me === undefined) return null;
  return (
    <>
      <Switch
        label={t('address.hide')}
        isOn={me.hidesAddress}
        busy={busy}
        onChange={(isOn) => run(() => rockpool.hideAddress(isOn))}
      >
        {t('address.explanation')}
      </Switch>
      <div role="status">
        {me.cannotConnect !== undefined && <Caution>{fromEngine(me, 'cannotConnect')}</Caution>}
      </div>
      {error !== undefined && <Failure error={error} />}
    </>
  );
}
