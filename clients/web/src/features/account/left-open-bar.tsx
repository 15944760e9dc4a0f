import type { Me } from '@rockpool/client-core';
import { useState } from 'react';
import { rich } from '../../platform/language/rich.ts';
import { useServices } from '../../platform/services.ts';
import { t } from '../../shell/bar-texts.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { ownDeviceName } from '../../ui/own-device-name.ts';
import { useAction } from '../../ui/use-action.ts';
import { withCommas } from '../../ui/words.ts';
import '../../shell/storage-warning.css';

/** Shown while nodes accept former keys of a removed device. Only a passkey can end them. */
export function LeftOpenBar({ me }: { readonly me: Me }) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [isAsking, setIsAsking] = useState(false);
  const added = me.devices.filter(({ deviceId }) => me.leftOpen?.deviceIds.includes(deviceId));
  const names = withCommas(added.map((device) => ownDeviceName(device, me.devices).full));
  return (
    <div className="device-note device-note-long" role="alert">
      <p>{rich(t, 'leftOpen.state', {})}</p>
      <Button look="quiet" onClick={() => setIsAsking(true)}>
        {t('leftOpen.finish')}
      </Button>
      {isAsking && (
        <Dialog title={t('leftOpen.finish')} onClose={() => setIsAsking(false)}>
          <p>{t('leftOpen.effect')}</p>
          {added.length > 0 && <p>{t('leftOpen.added', { names })}</p>}
          {error !== undefined && <Failure error={error} />}
          <div className="dialog-actions">
            <Button look="primary" busy={busy} onClick={() => run(rockpool.completeRemovals)}>
              {t('leftOpen.action')}
            </Button>
          </div>
        </Dialog>
      )}
    </div>
  );
}
