// The dialog in which a person manages the account's devices, passkeys and paper key.

import type { OwnDeviceView } from '@rockpool/client-core';
import { FULL_NAME_BYTES_MAX } from '@rockpool/protocol';
import { Check, Copy, Pencil, Plus } from 'lucide-react';
import { useEffect, useEffectEvent, useState } from 'react';
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { isAtPhoneAddress } from '../../platform/address-kind.ts';
import { rich } from '../../platform/language/rich.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Advanced } from '../../ui/advanced.tsx';
import { Button, IconButton } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { copyText } from '../../ui/copy-text.ts';
import { DEVICE_KINDS, ownDeviceName } from '../../ui/device-words.ts';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { Step } from '../../ui/step.tsx';
import { tooLongInWords } from '../../ui/too-long.ts';
import { useAction } from '../../ui/use-action.ts';
import { dateInWords, lastSeenInWords, timeInWords } from '../../ui/words.ts';
import { Archive } from '../archive/archive.tsx';
import { RelayingSection } from '../relaying/relaying-section.tsx';
import { InWebClient } from '../window/window-banners.tsx';
import { AddDevice } from './add-device.tsx';
import { CloseAccount } from './close-account.tsx';
import { CreatePaperKey } from './create-paper-key.tsx';
import { listedDevices } from './listed-devices.ts';
import { ChangeLock, LockSection } from './lock/change-lock.tsx';
import { SilenceMark } from './lost-device-banners.tsx';
import { RecoveryMethods } from './passkeys.tsx';
import { RemoveDevice } from './remove-device.tsx';
import { SignOut } from './sign-out.tsx';
import { t } from './texts.ts';
import './devices-dialog.css';
import '../../ui/two-lines.css';

export type DevicesStep =
  | 'list'
  | 'adding'
  | 'naming'
  | 'signingOut'
  | 'closing'
  | 'paperKey'
  | 'archive'
  | 'lock'
  | { readonly removing: OwnDeviceView };

/** The steps that the desktop app's window can show. The other steps need a passkey or the browser's storage. */
const STEPS_IN_WINDOW: readonly DevicesStep[] = ['list', 'naming', 'signingOut', 'archive'];

/** Lists the account's devices and passkeys, and adds and removes them. */
export function DevicesDialog(props: {
  /** The step with which the dialog opens. The default is the list. */
  readonly first?: DevicesStep;
  readonly onClose: () => void;
}) {
  const { rockpool, takeStorage, lock } = useServices();
  const { arrival, linking, me } = useView();
  const [step, setStep] = useState<DevicesStep>(props.first ?? 'list');
  const showList = () => setStep('list');
  const leave = () => {
    // Closing the dialog cancels the pairing, unless both sides have confirmed and the device is already being added.
    if (linking !== undefined && linking.step !== 'adding') rockpool.cancelLinking();
    if (arrival.kind === 'newDevice' || arrival.kind === 'account') rockpool.dismissArrival();
  };
  // The browser's Back button unmounts the dialog without calling `onClose`.
  const onRemoved = useEffectEvent(leave);
  useEffect(() => () => onRemoved(), []);
  if (isAgentWindow && !STEPS_IN_WINDOW.includes(step)) {
    return (
      <Dialog title={titleOf(step, listedDevices(me))} onClose={props.onClose}>
        <InWebClient what={step === 'adding' ? step : 'passkeys'} />
      </Dialog>
    );
  }
  return (
    <Dialog
      title={step === 'lock' && lock ? t('title.unlock') : titleOf(step, listedDevices(me))}
      onClose={props.onClose}
    >
      {step === 'adding' && (
        <AddDevice
          onEnd={() => {
            leave();
            showList();
          }}
          onCreatePaperKey={() => {
            leave();
            setStep('paperKey');
          }}
        />
      )}
      {step === 'naming' && <RenameDevice name={me?.devices[0]?.name ?? ''} onEnd={showList} />}
      {step === 'signingOut' && <SignOut onCancel={showList} />}
      {step === 'closing' && <CloseAccount onCancel={showList} />}
      {step === 'paperKey' && (
        <CreatePaperKey
          isReplacing={me?.paperKeyMs !== undefined}
          onCancel={showList}
          onAdded={showList}
        />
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

function DeviceList({ onStep }: { readonly onStep: (step: DevicesStep) => void }) {
  const { takeStorage, lock } = useServices();
  const { me } = useView();
  const isTemporary = me?.temporaryUntilMs !== undefined;
  const hasPasskeys = !isAtPhoneAddress() && !isAgentWindow;
  return (
    <Step>
      <div className="own-devices-lead">
        <p className="soft small">{t('list.lead')}</p>
        {!isTemporary && (
          <Button
            variant="primary"
            icon={<Plus aria-hidden="true" />}
            onClick={() => onStep('adding')}
          >
            {t('addDevice')}
          </Button>
        )}
      </div>
      <ul className="own-devices" aria-label={t('list.label')}>
        {listedDevices(me).map((device, _, devices) => (
          <OwnDevice
            key={device.deviceId}
            device={device}
            devices={devices}
            canRemove={hasPasskeys || device.isThis}
            onRename={() => onStep('naming')}
            onRemove={() => onStep(device.isThis ? 'signingOut' : { removing: device })}
          />
        ))}
      </ul>
      {isAgentWindow && <InWebClient what="passkeys" />}
      {!hasPasskeys && !isAgentWindow && <Caution>{t('phone.noPasskeys')}</Caution>}
      {me !== undefined && !isTemporary && hasPasskeys && (
        <RecoveryMethods me={me} onCreatePaperKey={() => onStep('paperKey')} />
      )}
      <Advanced startsOpen={lock !== undefined}>
        {takeStorage && hasPasskeys && <LockSection onChange={() => onStep('lock')} />}
        <RelayingSection />
      </Advanced>
      {me !== undefined && <AccountId id={me.accountId} />}
      {!isTemporary && (
        <div className="dialog-actions account-actions">
          <Button onClick={() => onStep('archive')}>{t('exportOrImport')}</Button>
          {hasPasskeys && (
            <Button variant="danger" onClick={() => onStep('closing')}>
              {t('close.action')}
            </Button>
          )}
        </div>
      )}
    </Step>
  );
}

function titleOf(step: DevicesStep, devices: readonly OwnDeviceView[]): string {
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

/** Shows the account's id. The operator needs it to find the account, because servers know no names. */
export function AccountId({ id }: { readonly id: string }) {
  const [copied, setCopied] = useState(false);
  return (
    <div className="account-id">
      <p className="soft small">{rich(t, 'accountId', { id })}</p>
      <Button
        variant="quiet"
        icon={copied ? <Check aria-hidden="true" /> : <Copy aria-hidden="true" />}
        onClick={async () => setCopied(await copyText(id))}
      >
        {copied ? t('copied') : t('copy')}
      </Button>
    </div>
  );
}

export function OwnDevice(props: {
  readonly device: OwnDeviceView;
  /** All devices of the account. */
  readonly devices: readonly OwnDeviceView[];
  readonly canRemove: boolean;
  readonly onRename: () => void;
  readonly onRemove: () => void;
}) {
  const { device, onRename, onRemove } = props;
  const { Icon } = DEVICE_KINDS[device.kind];
  const { name, idEnd, full } = ownDeviceName(device, props.devices);
  return (
    <li className="own-device">
      <Icon aria-hidden="true" />
      <div>
        <p className="own-device-title">
          <strong className="two-lines" dir="auto">
            {name}
          </strong>
          {device.isThis && <span className="own-device-mark">{t('thisDevice')}</span>}
          {!device.isThis && device.online && (
            <span className="own-device-mark">{t('online')}</span>
          )}
        </p>
        <p className="soft small">
          {deviceDateInWords(device, idEnd !== undefined)}
          {idEnd !== undefined && ` · ${idEnd}`}
          {device.lastSeenMs !== undefined &&
            ` · ${lastSeenInWords(device.lastSeenMs, Date.now())}`}
        </p>
        <SilenceMark device={device} />
      </div>
      {device.isThis && <IconButton label={t('rename')} icon={<Pencil />} onClick={onRename} />}
      {props.canRemove && (
        <Button
          variant="quiet"
          aria-label={device.isThis ? undefined : t('removeNamed', { name: full })}
          onClick={onRemove}
        >
          {device.isThis ? t('signOut') : t('remove')}
        </Button>
      )}
    </li>
  );
}

function deviceDateInWords(device: OwnDeviceView, withTime: boolean): string {
  if (device.isExpired) return t('expired', { date: dateInWords(device.expiryMs, 'day') });
  if (device.isTemporary) return t('borrowedUntil', { time: timeInWords(device.expiryMs) });
  const day = dateInWords(device.addedMs, 'day');
  const date = withTime ? t('dayAndTime', { day, time: timeInWords(device.addedMs) }) : day;
  return t(device.isByPaperKey ? 'addedByPaperKey' : 'added', { date });
}

export function RenameDevice(props: { readonly name: string; readonly onEnd: () => void }) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [name, setName] = useState(props.name);
  const isGood = name.trim() !== '' && tooLongInWords(name, FULL_NAME_BYTES_MAX) === undefined;
  return (
    <Step>
      <form
        className="dialog-form"
        onSubmit={async (event) => {
          event.preventDefault();
          if ((await run(() => rockpool.renameDevice(name))).ok) props.onEnd();
        }}
      >
        <TextField
          label={t('renameLabel')}
          value={name}
          required
          bytesMax={FULL_NAME_BYTES_MAX}
          onChange={(event) => setName(event.target.value)}
        />
        {error !== undefined && <Failure error={error} />}
        <div className="dialog-actions">
          <Button onClick={props.onEnd}>{t('cancel')}</Button>
          <Button variant="primary" type="submit" busy={busy} disabled={!isGood}>
            {t('save')}
          </Button>
        </div>
      </form>
    </Step>
  );
}
