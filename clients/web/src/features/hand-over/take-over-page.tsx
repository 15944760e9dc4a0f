// The page on which somebody without an account enters the code that a member nearby shows. The page starts no engine.

import { type Handed, takeOver } from '@rockpool/client-core';
import { type ReactNode, useState } from 'react';
import { Button } from '../../ui/button.tsx';
import { copyText } from '../../ui/copy-text.ts';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { Step } from '../../ui/step.tsx';
import { inLatin } from '../../ui/typed-code.ts';
import { useAction } from '../../ui/use-action.ts';
import { WelcomeFrame } from '../../ui/welcome-frame.tsx';
import { CheckNumber, type Question } from './check-number.tsx';
import { t } from './texts.ts';
import './nearby.css';

export function TakeOverPage(props: {
  readonly platform: Parameters<typeof takeOver>[0];
  /** The code from a scanned QR code, or an empty string. */
  readonly code: string;
  /** Renders the visitor's page for the fragment of a file link. */
  linkPage(fragment: string): ReactNode;
}) {
  const { busy, error, run } = useAction();
  const [typed, setTyped] = useState(props.code);
  const [question, setQuestion] = useState<Question>();
  const [handed, setHanded] = useState<Handed>();
  const code = inLatin(typed).replace(/\D/g, '');
  const confirm = (check: string) =>
    new Promise<boolean>((answer) => setQuestion({ check, answer }));
  const download = async () => {
    const taken = await run(() => takeOver(props.platform, code, { confirm }));
    setQuestion(undefined);
    if (!taken.ok) return;
    const { kind, value } = taken.value;
    // The code works only once, so the file link is put into the URL, where it survives a reload. The prefix is checked
    // so that the sender cannot direct the browser to any other page.
    if (kind === 'link' && value.startsWith('file=')) history.replaceState(null, '', `#${value}`);
    setHanded(taken.value);
  };
  if (handed?.kind === 'link') return props.linkPage(handed.value);
  return (
    <WelcomeFrame title={t(handed ? 'textTitle' : 'takeTitle')}>
      {handed ? (
        <Text text={handed.value} />
      ) : question ? (
        <CheckNumber question={question} />
      ) : (
        <form
          className="nearby-form"
          onSubmit={(event) => {
            event.preventDefault();
            if (!busy) void download();
          }}
        >
          {error !== undefined && <Failure error={error} />}
          <TextField
            label={t('code')}
            hint={t('codeHint')}
            className="link-code-field"
            inputMode="numeric"
            autoFocus={props.code === '' || error !== undefined}
            value={typed}
            onChange={({ target }) => setTyped(target.value)}
          />
          <Button variant="primary" type="submit" busy={busy} disabled={code.length !== 6}>
            {t('connect')}
          </Button>
        </form>
      )}
    </WelcomeFrame>
  );
}

function Text({ text }: { readonly text: string }) {
  const [isCopied, setIsCopied] = useState(false);
  return (
    <Step>
      <textarea
        className="nearby-text"
        aria-label={t('text')}
        dir="auto"
        rows={8}
        readOnly
        value={text}
      />
      <Button variant="primary" data-first onClick={() => copyText(text).then(setIsCopied)}>
        {t(isCopied ? 'copied' : 'copy')}
      </Button>
      <p className="soft small">{t('notKept')}</p>
    </Step>
  );
}
