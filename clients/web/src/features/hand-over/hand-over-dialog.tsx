// Hands a text or a file to somebody nearby who is in no pool with this person.

import type { ActionResult, Handed, HandOver, Id, Rockpool } from '@rockpool/client-core';
import { HANDED_TEXT_BYTES_MAX } from '@rockpool/protocol/limits';
import { useEffect, useId, useRef, useState } from 'react';
import { publicOrigin } from '../../platform/adapters/agent-window.ts';
import { isOnLocalhost } from '../../platform/address-kind.ts';
import { NEARBY_PAGE } from '../../platform/place/place.ts';
import { useServices } from '../../platform/services.ts';
import { offerAttachment } from '../../shell/composer/offer-attachment.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { QrCode } from '../../ui/qr-code.tsx';
import { Step } from '../../ui/step.tsx';
import { tooLongInWords } from '../../ui/too-long.ts';
import { useAction } from '../../ui/use-action.ts';
import { CheckNumber, type Question } from './check-number.tsx';
import { t } from './texts.ts';
import './nearby.css';

const LINK_LIFE_MS = 3_600_000;

type Stage = { code: string } | { question: Question } | { sent: Handed['kind'] };

export function HandOverDialog(props: { readonly ownPoolId: Id; readonly onClose: () => void }) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [text, setText] = useState('');
  const [stage, setStage] = useState<Stage>();
  const running = useRef<{ isClosed: boolean; handOver?: HandOver }>({ isClosed: false });
  useEffect(() => {
    const own = running.current;
    return () => void Object.assign(own, { isClosed: true }).handOver?.cancel();
  }, []);

  async function hand(handed: Handed): Promise<ActionResult> {
    const confirm = (check: string) =>
      new Promise<boolean>((answer) => setStage({ question: { check, answer } }));
    const begun = await rockpool.handOver(handed, { confirm });
    if (!begun.ok) return begun;
    running.current.handOver = begun.value;
    if (running.current.isClosed) begun.value.cancel();
    setStage({ code: begun.value.code });
    const done = await begun.value.done();
    setStage(done.ok ? { sent: handed.kind } : undefined);
    return done;
  }

  const sendFile = (file: File) =>
    run(() => handOverFile(rockpool, props.ownPoolId, file, () => running.current.isClosed, hand));
  return (
    <Dialog title={t('title')} onClose={props.onClose}>
      {stage === undefined ? (
        <Step>
          <p className="soft">{t('lead')}</p>
          {error !== undefined && <Failure error={error} />}
          <TextOrFileForm
            {...{ text, setText, busy, sendFile }}
            sendText={() => run(() => hand({ kind: 'text', value: text }))}
          />
        </Step>
      ) : 'code' in stage ? (
        <Code code={stage.code} />
      ) : 'question' in stage ? (
        <CheckNumber question={stage.question} />
      ) : (
        <Step>
          <p role="status">{t(`sent.${stage.sent}`)}</p>
          <Button variant="primary" data-first onClick={props.onClose}>
            {t('close')}
          </Button>
        </Step>
      )}
    </Dialog>
  );
}

/** The file is first sent to "My devices", and is then handed over as a file link for a single download. */
async function handOverFile(
  rockpool: Rockpool,
  poolId: Id,
  file: File,
  isCancelled: () => boolean,
  hand: (handed: Handed) => Promise<ActionResult>,
): Promise<ActionResult> {
  const offer: Parameters<typeof offerAttachment>[1]['offer'] = (source) =>
    rockpool.offerFile(poolId, source, { once: true });
  const offered = await offerAttachment(file, { offer, isCancelled, onRead: () => {} });
  if (offered === undefined) return { ok: true, value: undefined };
  if (!offered.ok) return offered;
  const terms = { lifeMs: LINK_LIFE_MS, isOnce: true };
  const made = await rockpool.createFileLink(poolId, offered.value.entryId, terms);
  if (!made.ok) return made;
  const handed = await hand({ kind: 'link', value: new URL(made.value.link).hash.slice(1) });
  if (!handed.ok) await rockpool.revokeFileLink(made.value.id);
  return handed;
}

function TextOrFileForm(props: {
  readonly text: string;
  readonly busy: boolean;
  setText(text: string): void;
  sendText(): void;
  sendFile(file: File): void;
}) {
  const { text, busy } = props;
  const id = useId();
  const input = useRef<HTMLInputElement>(null);
  const tooLong = tooLongInWords(text, HANDED_TEXT_BYTES_MAX);
  return (
    <>
      <div className="field">
        <label htmlFor={id}>{t('text')}</label>
        <textarea
          id={id}
          className="nearby-text"
          dir="auto"
          rows={3}
          value={text}
          aria-invalid={tooLong !== undefined}
          onChange={({ target }) => props.setText(target.value)}
        />
        {tooLong && <p className="field-wrong small">{tooLong}</p>}
      </div>
      <input
        ref={input}
        type="file"
        hidden
        onChange={({ target }) => {
          const [file] = target.files ?? [];
          target.value = '';
          if (file !== undefined) props.sendFile(file);
        }}
      />
      <div className="dialog-actions">
        <Button busy={busy} onClick={() => input.current?.click()}>
          {t('handFile')}
        </Button>
        <Button
          variant="primary"
          busy={busy}
          disabled={text === '' || !!tooLong}
          onClick={props.sendText}
        >
          {t('handText')}
        </Button>
      </div>
    </>
  );
}

function Code({ code }: { readonly code: string }) {
  const address = `${publicOrigin()}/${NEARBY_PAGE}`;
  return (
    <Step>
      <p className="nearby-address">{t('enter', { address })}</p>
      <p className="link-digits">{`${code.slice(0, 3)} ${code.slice(3)}`}</p>
      {isOnLocalhost() ? (
        <Caution>{t('thisComputer')}</Caution>
      ) : (
        <QrCode text={`${address}=${code}`} label={t('qrCode')} />
      )}
      <p className="soft small">{t('validFor')}</p>
    </Step>
  );
}
