// The step of pairing in which the person compares the digits that both devices show.

import type { LinkingView, NewDeviceView } from '@rockpool/client-core';
import { Check, X } from 'lucide-react';
import { useEffect, useState } from 'react';
import { rich } from '../../platform/language/rich.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { DEVICE_KINDS } from '../../ui/device-words.ts';
import { RemainingTime } from '../../ui/remaining-time.tsx';
import { Step } from '../../ui/step.tsx';
import { digitsForScreenReader, groupDigits } from './pairing-code.ts';
import { t } from './texts.ts';

/** The digits cannot be confirmed for this long, so that the person looks at the other screen first. */
const COMPARE_MIN_MS = 3_000;

/** Asks the person to compare the digits on both screens. The comparison is what protects pairing against attacks. */
export function CompareDigits(props: {
  readonly linking: Extract<LinkingView, { readonly step: 'comparing' }>;
  readonly onAnswer: (isSame: boolean) => void;
  readonly onCancel: () => void;
}) {
  const { answered, digits, expiryMs, other } = props.linking;
  const isAddingDevice = other !== undefined;
  return (
    <Step key={answered ? 'answered' : 'asked'}>
      {other !== undefined && <NewDevice device={other} />}
      <p data-first tabIndex={-1}>
        {answered ? afterAnswer(isAddingDevice) : question(isAddingDevice)}
      </p>
      <p className="link-digits">
        <span aria-hidden="true">{groupDigits(digits)}</span>
        <span className="visually-hidden">{digitsForScreenReader(digits)}</span>
      </p>
      {!answered && (
        <>
          {isAddingDevice && <Caution>{t('digits.caution')}</Caution>}
          <Answers onAnswer={props.onAnswer} />
        </>
      )}
      <PairingFooter expiryMs={expiryMs} onCancel={props.onCancel} />
    </Step>
  );
}

function question(adds: boolean): string {
  return adds ? t('digits.askAdding') : t('digits.askNew');
}

function afterAnswer(adds: boolean): string {
  return adds ? t('digits.answeredAdding') : t('digits.answeredNew');
}

function NewDevice({ device }: { readonly device: NewDeviceView }) {
  const { Icon, name } = DEVICE_KINDS[device.kind];
  return (
    <div className="link-device">
      <Icon aria-hidden="true" />
      <div>
        <p>
          {rich(t, LOOPBACK.test(device.address) ? 'digits.deviceOnServer' : 'digits.deviceAt', {
            name,
            address: device.address,
          })}
        </p>
        <p className="soft small">
          {device.nearby ? t('digits.sameNetwork') : t('digits.otherNetwork')}
        </p>
      </div>
    </div>
  );
}

/** Matches the loopback address of a device on the node's own machine. An IPv6 address may be given as only its /64 prefix. */
const LOOPBACK = /^(127\.|::1$|0:0:0:0::\/64$)/;

/**
 * Neither button has the focus, and the confirm button is disabled at first. Otherwise an Enter or a double click that
 * was meant for the previous screen could confirm the digits.
 */
function Answers({ onAnswer }: { readonly onAnswer: (isSame: boolean) => void }) {
  const [canConfirm, setCanConfirm] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setCanConfirm(true), COMPARE_MIN_MS);
    return () => clearTimeout(timer);
  }, []);
  return (
    <div className="link-answers">
      <Button icon={<X aria-hidden="true" />} onClick={() => onAnswer(false)}>
        {t('digits.differ')}
      </Button>
      <Button
        icon={<Check aria-hidden="true" />}
        disabled={!canConfirm}
        onClick={() => onAnswer(true)}
      >
        {t('digits.same')}
      </Button>
    </div>
  );
}

export function PairingFooter(props: { readonly expiryMs: number; readonly onCancel: () => void }) {
  return (
    <div className="link-foot">
      <RemainingTime expiryMs={props.expiryMs} />
      <Button variant="quiet" onClick={props.onCancel}>
        {t('cancel')}
      </Button>
    </div>
  );
}
