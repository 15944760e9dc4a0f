// The setting for whether other members see when this person is typing.

import { useServices, useView } from '../../platform/services.ts';
import { Failure } from '../../ui/failure.tsx';
import { Switch } from '../../ui/switch.tsx';
import { useAction } from '../../ui/use-action.ts';
import { t } from './texts.ts';

export function TypingSwitch() {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  return (
    <>
      <Switch
        label={t('switch')}
        isOn={!useView().me?.hidesTyping}
        busy={busy}
        onChange={(isOn) => run(() => rockpool.shareTyping(isOn))}
      >
        {t('explanation')}
      </Switch>
      {error !== undefined && <Failure error={error} />}
    </>
  );
}
