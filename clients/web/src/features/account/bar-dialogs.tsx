// The dialogs that are opened from the account's warning and notice bars.

import type { Me } from '@rockpool/client-core';
import { useState } from 'react';
import english from '../../../messages/en/account-bars.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { log } from '../../platform/log.ts';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { ownDeviceName } from '../../ui/device-words.ts';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { DEVICE_FAILURE } from '../../ui/own-error.ts';
import { withCommas } from '../../ui/words.ts';
import { SignOut } from './sign-out.tsx';
import { UndoPaperKeyUse } from './undo-paper-key-use.tsx';
import { useAccountChange } from './use-account-change.tsx';

const t = texts('account-bars', english);

export type RefusalReason = 'otherCluster' | 'unknownDevice' | 'unknownAccount' | 'deleted';

export function StartAnewDialog(props: {
  readonly reason: RefusalReason;
  readonly onClose: () => void;
}) {
  const { reason, onClose } = props;
  const { startAnew } = useServices();
  const [state, setState] = useState<'asking' | 'deleting' | 'failed'>('asking');
  const start = () => {
    setState('deleting');
    startAnew().then(
      (ended) => ended === 'offline' && location.reload(),
      (cause) => {
        log.error('The stored data was not deleted.', cause);
        setState('failed');
      },
    );
  };
  return (
    <Dialog title={t(`${reason}.title`)} onClose={onClose}>
      <p>{t(`${reason}.effect`)}</p>
      {state === 'failed' && <Failure error={DEVICE_FAILURE} />}
      <div className="dialog-actions">
        <Button onClick={onClose}>{t('keep')}</Button>
        <Button variant="primary" busy={state === 'deleting'} onClick={start}>
          {t('deleteAndStartAnew')}
        </Button>
      </div>
    </Dialog>
  );
}

export function SignOutDialog({ onClose }: { readonly onClose: () => void }) {
  return (
    <Dialog title={t('signOutTitle')} onClose={onClose}>
      <SignOut onCancel={onClose} />
    </Dialog>
  );
}

export function UndoPaperKeyUseDialog(props: {
  readonly afterMs: number;
  readonly onUndone: () => void;
  readonly onReplaced: () => void;
  readonly onClose: () => void;
}) {
  return (
    <Dialog title={t('shutOut')} onClose={props.onClose}>
      <UndoPaperKeyUse
        afterMs={props.afterMs}
        onCancel={props.onClose}
        onUndone={props.onUndone}
        onReplaced={props.onReplaced}
      />
    </Dialog>
  );
}

export function FinishRemovalDialog({
  me,
  onClose,
}: {
  readonly me: Me;
  readonly onClose: () => void;
}) {
  const { rockpool } = useServices();
  const { busy, change, outcome } = useAccountChange();
  const added = me.devices.filter(({ deviceId }) => me.leftOpen?.deviceIds.includes(deviceId));
  const names = withCommas(added.map((device) => ownDeviceName(device, me.devices).full));
  return (
    <Dialog title={t('leftOpen.finish')} onClose={onClose}>
      <p>{t('leftOpen.effect')}</p>
      {added.length > 0 && <p>{t('leftOpen.added', { names })}</p>}
      {outcome}
      <div className="dialog-actions">
        <Button variant="primary" busy={busy} onClick={() => change(rockpool.completeRemovals)}>
          {t('leftOpen.action')}
        </Button>
      </div>
    </Dialog>
  );
}
