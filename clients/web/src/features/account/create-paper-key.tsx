// The dialog steps that create, show and print a paper key.

import type { ActionResult } from '@rockpool/client-core';
import { Check, Copy, Printer } from 'lucide-react';
import { type RefObject, useState } from 'react';
import { createPortal } from 'react-dom';
import { rich } from '../../platform/language/rich.ts';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { copyText } from '../../ui/copy-text.ts';
import { Failure } from '../../ui/failure.tsx';
import { QrCode } from '../../ui/qr-code.tsx';
import { Step } from '../../ui/step.tsx';
import { useAction } from '../../ui/use-action.ts';
import { dateInWords } from '../../ui/words.ts';
import { t } from './texts.ts';
import { useAccountChange } from './use-account-change.tsx';
import './paper-key.css';

interface Props {
  /** True if the account already has a paper key, which the new one replaces. */
  readonly isReplacing?: boolean;
  /** A text that is shown before the explanation. */
  readonly lead?: string;
  /**
   * Keeps the code after this screen is unmounted, so that somebody who goes back and returns sees the code that they
   * have written down.
   */
  readonly shown?: RefObject<string | undefined>;
  /** Runs instead of `addPaperKey`. */
  readonly add?: (code: string, former?: string) => Promise<ActionResult>;
  readonly onCancel?: () => void;
  readonly onAdded?: () => void;
}

/** Shows a new paper key once, and adds it to the account when the person has it on paper. The code is stored nowhere. */
export function CreatePaperKey(props: Props) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [code, setCode] = useState<string>();
  const create = async () => {
    const made = await run(() => rockpool.createPaperKey());
    if (!made.ok) return;
    const { shown = { current: undefined } } = props;
    shown.current ??= made.value;
    setCode(shown.current);
  };
  if (code !== undefined) return <ShownPaperKey {...props} code={code} />;
  return (
    <Step>
      <p data-first tabIndex={-1}>
        {props.lead} {t('paper.explanation')}
      </p>
      {error !== undefined && <Failure error={error} />}
      <div className="dialog-actions">
        {props.onCancel && <Button onClick={props.onCancel}>{t('cancel')}</Button>}
        <Button variant="primary" busy={busy} onClick={create}>
          {t('paper.show')}
        </Button>
      </div>
    </Step>
  );
}

function ShownPaperKey(props: Props & { readonly code: string }) {
  const { rockpool } = useServices();
  const { code, add = rockpool.addPaperKey, onAdded } = props;
  const { busy, change, outcome } = useAccountChange();
  // Later changes of the prop are ignored, because the view has the new paper key before the passkey prompt has closed.
  const [isReplacing] = useState(props.isReplacing);
  const [copied, setCopied] = useState<boolean>();
  const confirm = () => change((former) => add(code, former), onAdded);
  return (
    <Step>
      <p data-first tabIndex={-1}>
        {rich(t, 'paper.onlyNow')}
      </p>
      <PaperCode code={code} />
      <Caution>
        {t('paper.confirmFirst')} {isReplacing && t('paper.formerWorks')}
      </Caution>
      {copied === false && <p role="alert">{t('paper.copyRefused')}</p>}
      {outcome}
      <div className="dialog-actions">
        <Button
          icon={copied ? <Check aria-hidden="true" /> : <Copy aria-hidden="true" />}
          onClick={() => void copyText(code).then(setCopied)}
        >
          {copied === true ? t('copied') : t('copy')}
        </Button>
        <Button icon={<Printer aria-hidden="true" />} onClick={() => print()}>
          {t('paper.print')}
        </Button>
        <Button variant="primary" busy={busy} onClick={confirm}>
          {t('paper.confirm')}
        </Button>
      </div>
      {/* The QR code comes last, because above the buttons it would push them off a small screen. */}
      <QrCode text={code} label={t('paper.qrCode')} />
      {createPortal(<PaperSheet code={code} />, document.body)}
    </Step>
  );
}

function PaperCode({ code }: { readonly code: string }) {
  const groups = code.split('-');
  return (
    <p className="paper-code">{`${groups.slice(0, 4).join(' ')}\n${groups.slice(4).join(' ')}`}</p>
  );
}

/** The sheet with the paper key, which is the only part of the page that is printed. */
function PaperSheet({ code }: { readonly code: string }) {
  return (
    <section className="paper-sheet" aria-hidden="true">
      <h1>{t('paper.sheetTitle')}</h1>
      <p>{rich(t, 'paper.sheetUse', { address: location.origin })}</p>
      <PaperCode code={code} />
      <QrCode text={code} label="" />
      <p>{t('paper.sheetCaution', { date: dateInWords(Date.now(), 'dayAndYear') })}</p>
    </section>
  );
}
