import type { OwnDeviceView } from '@rockpool/client-core';
import { Plus } from 'lucide-react';
import { useEffect, useEffectEvent, useState } from 'react';
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { isAtPhoneAddress } from '../../platform/address-kind.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { LanguageField } from '../../ui/language-field.tsx';
import { ownDeviceName } from '../../ui/own-device-name.ts';
import { Step as StepFrame } from '../../ui/step.tsx';
import { Archive } from '../archive/archive.tsx';
import { RelayingSection } from '../relaying/relaying-section.tsx';
import { InTerminal, InWebClient } from '../window/not-here.tsx';
import { AccountId } from './account-id.tsx';
import { AddDevice } from './add-device.tsx';
import { CloseAccount } from './close-account.tsx';
import { CreatePaperKey } from './create-paper-key.tsx';
import { HideAddress } from './hide-address.tsx';
import { ChangeLock } from './lock/change-lock.tsx';
import { LockSection } from './lock/lock-section.tsx';
import { OwnDevice } from './own-device.tsx';
import { RemoveDevice } from './remove-device.tsx';
import { RenameDevice } from './rename-device.tsx';
import { SignOut } from './sign-out.tsx';
import { t } from './texts.ts';
import { WaysBack } from './ways-back.tsx';
import './devices-dialog.css';

export type Step =
  | 'list'
  | 'adding'
  | 'naming'
  | 'signingOut'
  | 'closing'
  | 'paperKey'
  | 'archive'
  | 'lock'
  | { readonly removing: OwnDeviceView };

/** Lists the account's devices and passkeys, and adds and removes them. */
export function DevicesDialog(props: {
  /** Default: the list. */
  readonly first?: Step;
  readonly onClose: () => void;
}) {
  const { rockpool, takeStorage, lock } = useServices();
  const { arrival, linking, me } = useView();
  const [step, setStep] = useState<Step>(props.first ?? 'list');
  const showList = () => setStep('list');
  const leave = () => {
    // Once both sides have confirmed, the device is being added; before that, closing cancels.
    if (linking !== undefined && linking.step !== 'adding') rockpool.cancelLinking();
    if (arrival.kind === 'newDevice' || arrival.kind === 'account') rockpool.dismissArrival();
  };
  // Back removes the dialog without its `onClose`.
  const onRemoved = useEffectEvent(leave);
  useEffect(() => () => onRemoved(), []);
  if (isAgentWindow && step !== 'list' && step !== 'naming') {
    return (
      <Dialog title={titleOf(step, me?.devices ?? [])} onClose={props.onClose}>
        {step === 'signingOut' || step === 'archive' ? (
          <InTerminal what={step} />
        ) : (
          <InWebClient what={step === 'adding' ? step : 'passkeys'} />
        )}
      </Dialog>
    );
  }
  return (
    <Dialog
      title={step === 'lock' && lock ? t('title.unlock') : titleOf(step, me?.devices ?? [])}
      onClose={props.onClose}
    >
      {step === 'adding' && (
        <AddDevice
          onEnd={() => {
            leave();
            showList();
          }}
        />
      )}
      {step === 'naming' && <RenameDevice name={me?.devices[0]?.name ?? ''} onEnd={showList} />}
      {step === 'signingOut' && <SignOut onCancel={showList} />}
      {step === 'closing' && <CloseAccount onCancel={showList} />}
      {step === 'paperKey' && (
        <CreatePaperKey isReplacing={me?.paperKeyMs !== undefined} onEnd={showList} />
      )}
      {step === 'archive' && <Archive onEnd={showList} />}
      {step === 'lock' && takeStorage && (
        <ChangeLock takeStorage={takeStorage} onCancel={showList} />
      )}
      {typeof step === 'object' && <RemoveDevice device={step.removing} onEnd={showList} />}
      {step === 'list' && <DeviceList onStep={setStep} />}
    </Dialog>
  );
}

function DeviceList({ onStep }: { readonly onStep: (step: Step) => void }) {
  const { takeStorage } = useServices();
  const { me } = useView();
  const isTemporary = me?.temporaryUntilMs !== undefined;
  const hasPasskeys = !isAtPhoneAddress() && !isAgentWindow;
  return (
    <StepFrame>
      <div className="own-devices-lead">
        <p className="soft small">{t('list.lead')}</p>
        {!isTemporary && (
          <Button
            look="primary"
            icon={<Plus aria-hidden="true" />}
            onClick={() => onStep('adding')}
          >
            {t('addDevice')}
          </Button>
        )}
      </div>
      <ul className="own-devices" aria-label={t('list.label')}>
        {me?.devices.map((device) => (
          <OwnDevice
            key={device.deviceId}
            device={device}
            devices={me.devices}
            canRemove={hasPasskeys || device.isThis}
            onRename={() => onStep('naming')}
            onRemove={() => onStep(device.isThis ? 'signingOut' : { removing: device })}
          />
        ))}
      </ul>
      {isAgentWindow && <InWebClient what="passkeys" />}
      {!hasPasskeys && !isAgentWindow && <Caution>{t('phone.noPasskeys')}</Caution>}
      {me !== undefined && !isTemporary && hasPasskeys && (
        <WaysBack me={me} onCreatePaperKey={() => onStep('paperKey')} />
      )}
      {takeStorage && hasPasskeys && <LockSection onChange={() => onStep('lock')} />}
      <HideAddress />
      <RelayingSection />
      {/* A reload would end the sign-in on a borrowed computer. */}
      {!isTemporary && <LanguageField />}
      {me !== undefined && <AccountId id={me.accountId} />}
      {!isTemporary && (
        <div className="dialog-actions account-actions">
          <Button onClick={() => onStep('archive')}>{t('exportOrImport')}</Button>
          {hasPasskeys && (
            <Button look="danger" onClick={() => onStep('closing')}>
              {t('close.action')}
            </Button>
          )}
        </div>
      )}
    </StepFrame>
  );
}

function titleOf(step: Step, devices: readonly OwnDeviceView[]): string {
  if (step === 'list') return t('title.list');
  if (step === 'adding') return t('addDevice');
  if (step === 'naming') return t('rename');
  if (step === 'archive') return t('title.archive');
  if (step === 'closing') return t('title.closing');
  if (step === 'lock') return t('title.lock');
  if (step === 'paperKey') return t('title.paperKey');
  if (step === 'signingOut') return t('title.signingOut');
  return t('title.removing', { name: ownDeviceName(step.removing, devices).full });
}
