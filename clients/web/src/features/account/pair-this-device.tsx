// The screens of pairing in which this browser is the new device.

import type { LinkingView } from '@rockpool/client-core';
import { useServices, useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { QrCode } from '../../ui/qr-code.tsx';
import { Step } from '../../ui/step.tsx';
import { CompareDigits, PairingFooter } from './compare-digits.tsx';
import { codeForScreenReader } from './pairing-code.ts';
import { t } from './texts.ts';
import './pairing.css';

/** Shows this browser's pairing code until a device of the account adds the browser. */
export function PairThisDevice() {
  const { rockpool } = useServices();
  const { linking } = useView();
  const cancel = () => rockpool.cancelLinking();
  return (
    linking && <PairingStep linking={linking} onAnswer={rockpool.answerDigits} onCancel={cancel} />
  );
}

export function PairingStep(props: {
  readonly linking: LinkingView;
  readonly onAnswer: (isSame: boolean) => void;
  readonly onCancel: () => void;
}) {
  const { linking, onAnswer, onCancel: cancel } = props;
  switch (linking.step) {
    case 'comparing':
      return <CompareDigits linking={linking} onAnswer={onAnswer} onCancel={cancel} />;
    case 'waiting':
      return <ShowCode linking={linking} onCancel={cancel} />;
    case 'opening':
    case 'finding':
      return (
        <Step key="opening">
          <p data-first tabIndex={-1}>
            {t('pair.asking')}
          </p>
          <Button onClick={cancel}>{t('cancel')}</Button>
        </Step>
      );
    case 'adding':
      return (
        <Step key="adding">
          <p data-first tabIndex={-1}>
            {t('pair.adding')}
          </p>
        </Step>
      );
  }
}

function ShowCode(props: {
  readonly linking: Extract<LinkingView, { readonly step: 'waiting' }>;
  readonly onCancel: () => void;
}) {
  const { code, link, expiryMs } = props.linking;
  return (
    <Step key="waiting">
      <p data-first tabIndex={-1}>
        {t('pair.typeCode')}
      </p>
      <p className="link-code">
        <span aria-hidden="true">{code}</span>
        <span className="visually-hidden">{codeForScreenReader(code)}</span>
      </p>
      <p>{t('pair.scan')}</p>
      <QrCode text={link} label={t('pair.qrCode')} />
      <PairingFooter expiryMs={expiryMs} onCancel={props.onCancel} />
    </Step>
  );
}
