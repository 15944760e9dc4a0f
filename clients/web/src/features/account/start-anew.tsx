import { useState } from 'react';
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { useServices } from '../../platform/services.ts';
import { t } from '../../shell/bar-texts.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { DEVICE_FAILURE } from '../../ui/use-action.ts';
import { InTerminal } from '../window/not-here.tsx';
import '../../shell/storage-warning.css';

type Reason = 'otherCluster' | 'unknownDevice';

/** Shown while the servers do not accept this device's account. */
export function StartAnewBar({ reason }: { readonly reason: Reason }) {
  const [isAsking, setIsAsking] = useState(false);
  return (
    <div className="device-note" role="status">
      <p>{t(`${reason}.state`)}</p>
      <Button look="quiet" onClick={() => setIsAsking(true)}>
        {t('startAnew')}
      </Button>
      {isAsking && <StartAnew reason={reason} onClose={() => setIsAsking(false)} />}
    </div>
  );
}

function StartAnew(props: { readonly reason: Reason; readonly onClose: () => void }) {
  const { reason, onClose } = props;
  const { startAnew } = useServices();
  const [state, setState] = useState<'asking' | 'deleting' | 'failed'>('asking');
  const start = () => {
    setState('deleting');
    startAnew().then(
      (ended) => ended === 'offline' && location.reload(),
      () => setState('failed'),
    );
  };
  if (isAgentWindow) {
    return (
      <Dialog title={t(`${reason}.title`)} onClose={onClose}>
        <InTerminal what="signingOut" />
      </Dialog>
    );
  }
  return (
    <Dialog title={t(`${reason}.title`)} onClose={onClose}>
      <p>{t(`${reason}.effect`)}</p>
      {state === 'failed' && <Failure error={DEVICE_FAILURE} />}
      <div className="dialog-actions">
        <Button onClick={onClose}>{t('keep')}</Button>
        <Button look="primary" busy={state === 'deleting'} onClick={start}>
          {t('deleteAndStartAnew')}
        </Button>
      </div>
    </Dialog>
  );
}
