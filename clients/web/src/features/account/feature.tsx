// The feature for the person's account and devices. The screens before signing in are in `welcome/` and `lock/`.

import type { ClientView } from '@rockpool/client-core';
import { KeyRound } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import english from '../../../messages/en/account-bars.json' with { type: 'json' };
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { isAtPhoneAddress } from '../../platform/address-kind.ts';
import { fromEngine } from '../../platform/language/language.ts';
import { rich } from '../../platform/language/rich.ts';
import { texts } from '../../platform/language/texts.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Banner } from '../../shell/banners/banner.tsx';
import type { BannerTopic } from '../../shell/banners/ranked-banners.ts';
import { notBorrowed } from '../../shell/dialogs.tsx';
import type { DialogProps, Feature } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { dialogOnUse } from '../../ui/on-use.tsx';
import { OperatorContact } from '../../ui/operator.tsx';
import { dayInWords, timeInWords } from '../../ui/words.ts';
import type { RefusalReason } from './bar-dialogs.tsx';
import {
  FinishRemovalDialog,
  SignOutDialog,
  StartAnewDialog,
  UndoPaperKeyUseDialog,
} from './bar-dialogs.tsx';
import type { DevicesStep } from './devices-dialog.tsx';
import { HideAddress } from './hide-address.tsx';
import { listedDevices } from './listed-devices.ts';
import { LostDeviceBanners } from './lost-device-banners.tsx';
import { markSeen, useSeenMs } from './seen-paper-key-use.ts';

const t = texts('account-bars', english);

const DevicesDialog = dialogOnUse(async () => (await import('./devices-dialog.tsx')).DevicesDialog);

export const account: Feature = {
  dialogs: {
    devices: DevicesFromUrl,
    'add-device': notBorrowed(({ onClose }: DialogProps) => (
      <DevicesDialog first="adding" onClose={onClose} />
    )),
    'paper-key': notBorrowed(({ onClose }: DialogProps) => (
      <DevicesDialog first="paperKey" onClose={onClose} />
    )),
    archive: notBorrowed(({ onClose }: DialogProps) => (
      <DevicesDialog first="archive" onClose={onClose} />
    )),
  },
  settings: [
    { dialog: 'devices', Icon: KeyRound, label: () => t('tool'), hint: () => t('toolHint') },
  ],
  advancedSettings: [HideAddress],
  pageBars: [AccountBars],
  railBanners: [LostDeviceBanners],
  pageParts: [DevicesFromLink],
};

/** Opens the devices dialog. If the URL names a device, the dialog starts with the step that removes that device. */
function DevicesFromUrl({ id, onClose }: DialogProps) {
  const device = listedDevices(useView().me).find(({ deviceId }) => deviceId === id);
  const ofOther: DevicesStep =
    device === undefined || isAtPhoneAddress() ? 'list' : { removing: device };
  return (
    <DevicesDialog key={id} first={device?.isThis ? 'signingOut' : ofOther} onClose={onClose} />
  );
}

/** Opens the dialog if the page was opened with the QR code of a new device, or with a link that a command printed. */
function DevicesFromLink() {
  const view = useView();
  // The engine discards the link once it is used; the dialog stays open to show the result.
  const [first, setFirst] = useState(() => firstStep(view));
  return first !== undefined && <DevicesDialog first={first} onClose={() => setFirst(undefined)} />;
}

function firstStep({ arrival, me }: ClientView): DevicesStep | undefined {
  if (arrival.kind === 'newDevice') return 'adding';
  if (arrival.kind !== 'account') return undefined;
  const removing = listedDevices(me).find(({ deviceId }) => deviceId === arrival.deviceId);
  return removing === undefined || removing.isThis ? 'list' : { removing };
}

function AccountBars() {
  const { isBorrowed } = useServices();
  const { me, server } = useView();
  const startAnew = (reason: RefusalReason) => (
    <Bar
      topic="refused"
      text={t(`${reason}.state`)}
      button={t('startAnew')}
      hasContact={reason === 'deleted' || reason === 'unknownAccount'}
      dialog={(onClose) => <StartAnewDialog reason={reason} onClose={onClose} />}
    />
  );
  return (
    <>
      {me?.temporaryUntilMs !== undefined && (
        <Bar
          topic="borrowed"
          text={t('borrowed', { time: timeInWords(me.temporaryUntilMs) })}
          button={t('signOut')}
          dialog={(onClose) => <SignOutDialog onClose={onClose} />}
        />
      )}
      {me?.paperKeyUsedMs !== undefined && me.temporaryUntilMs === undefined && (
        <PaperKeyUsedBar usedMs={me.paperKeyUsedMs} />
      )}
      {/* Nodes still accept former keys of a removed device. Revoking those keys needs a passkey. */}
      {me?.leftOpen && !isBorrowed && !isAgentWindow && (
        <Bar
          topic="leftOpen"
          isAlert
          text={rich(t, 'leftOpen.state')}
          button={t('leftOpen.finish')}
          dialog={(onClose) => <FinishRemovalDialog me={me} onClose={onClose} />}
        />
      )}
      {/* Browsers store data per origin, so the page at the servers' new address counts as a new device. */}
      {server.movedTo !== undefined && (
        <Bar
          topic="servers"
          text={rich(t, 'moved', {
            address: (
              <a href={server.movedTo} target="_blank" rel="noreferrer">
                {new URL(server.movedTo).host}
              </a>
            ),
          })}
        />
      )}
      {server.isOtherCluster && startAnew('otherCluster')}
      {server.isBehind && <Bar topic="servers" text={t('behind')} hasContact />}
      {server.isDeleted && startAnew('deleted')}
      {server.isSuspended && !server.isDeleted && me !== undefined && (
        <Bar topic="refused" text={rich(t, 'suspended', { accountId: me.accountId })} hasContact />
      )}
      {me?.copyWarning !== undefined && <Bar topic="copied" text={fromEngine(me, 'copyWarning')} />}
      {(server.isDeviceUnknown || me?.isRemoved) &&
        startAnew(server.isAccountUnknown ? 'unknownAccount' : 'unknownDevice')}
    </>
  );
}

function Bar(props: {
  readonly topic: BannerTopic;
  readonly text: ReactNode;
  readonly isAlert?: boolean;
  readonly hasContact?: boolean;
  /** The label of the button that opens `dialog`. */
  readonly button?: string;
  readonly dialog?: (onClose: () => void) => ReactNode;
}) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Banner topic={props.topic}>
        <div
          className={`device-note${props.isAlert ? ' device-note-long' : ''}`}
          role={props.isAlert ? 'alert' : 'status'}
        >
          <p>
            {props.text}
            {props.hasContact && <OperatorContact />}
          </p>
          {props.button !== undefined && (
            <Button variant="quiet" onClick={() => setOpen(true)}>
              {props.button}
            </Button>
          )}
        </div>
      </Banner>
      {isOpen && props.dialog?.(() => setOpen(false))}
    </>
  );
}

/** A warning on the person's other devices that somebody has used the paper key. The warning stays until it is dismissed. */
function PaperKeyUsedBar({ usedMs }: { readonly usedMs: number }) {
  const { rockpool } = useServices();
  const seenMs = useSeenMs();
  const [dialog, setDialog] = useState<'undo' | 'newPaperKey'>();
  if (usedMs <= seenMs) return null;
  const close = () => setDialog(undefined);
  const dismiss = (upToMs = usedMs) => {
    close();
    markSeen(upToMs);
  };
  return (
    <>
      <Banner topic="paperKeyUsed">
        <div className="device-note device-note-long" role="alert">
          <p>
            {rich(t, 'paperKeyUsed', {
              day: dayInWords(usedMs, Date.now()),
              time: timeInWords(usedMs),
            })}
          </p>
          <Button variant="quiet" onClick={() => setDialog('undo')}>
            {t('notMe')}
          </Button>
          <Button variant="quiet" onClick={() => dismiss()}>
            {t('me')}
          </Button>
        </div>
      </Banner>
      {dialog === 'undo' && (
        <UndoPaperKeyUseDialog
          afterMs={seenMs}
          onClose={close}
          onUndone={() => setDialog('newPaperKey')}
          onReplaced={() => dismiss(rockpool.view().me?.paperKeyUsedMs)}
        />
      )}
      {dialog === 'newPaperKey' && <DevicesDialog first="paperKey" onClose={() => dismiss()} />}
    </>
  );
}
