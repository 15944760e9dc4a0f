// The setup screens of the desktop app's first start. They ask what `rockpool open` needs to know to start an agent.

import type { FirstStartFailure, FirstStartStep } from '@rockpool/client-core/window';
import { type ReactNode, useState } from 'react';
import english from '../../../messages/en/first-start.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { LanguageField } from '../../ui/language-field.tsx';
import { Step } from '../../ui/step.tsx';
import { WelcomeFrame } from '../../ui/welcome-frame.tsx';

const t = texts('first-start', english);

const PASSPHRASE_CHARACTERS_MIN = 12;

type StepOf<Kind> = Extract<FirstStartStep, { readonly kind: Kind }>;
type Answer = (answer: string) => void;

export function FirstStart(props: {
  readonly step: FirstStartStep;
  readonly answer: Answer;
  /** The pairing code, or the digits to compare, rendered as in a browser. */
  readonly pairing: ReactNode;
}) {
  const { step } = props;
  const failure = 'failure' in step ? step.failure : undefined;
  return (
    <WelcomeFrame title={t(`${step.kind === 'done' ? 'working' : step.kind}.title`)}>
      <Step key={step.kind}>
        {failure && <Failure error={inWords(failure)} />}
        <Question {...props} />
      </Step>
      {step.kind === 'server' && <LanguageField />}
    </WelcomeFrame>
  );
}

function Question({ step, answer, pairing }: Parameters<typeof FirstStart>[0]) {
  switch (step.kind) {
    case 'server':
      return <Server step={step} answer={answer} />;
    case 'choosePassphrase':
    case 'unlock':
      return <Passphrase isNew={step.kind === 'choosePassphrase'} answer={answer} />;
    case 'looking':
      return <p role="status">{t('looking.text', { host: step.host })}</p>;
    case 'invite':
      return <Invite step={step} answer={answer} />;
    case 'pairing':
      if (step.pairing.step !== 'waiting') return pairing;
      return (
        <>
          <p>{t('pairing.lead', { host: step.host })}</p>
          <Button variant="primary" data-first onClick={() => answer('browser')}>
            {t('pairing.browser')}
          </Button>
          <details>
            <summary>{t('pairing.elsewhere')}</summary>
            {pairing}
          </details>
          <GoBack answer={answer} />
        </>
      );
    case 'startAnew':
      return (
        <>
          <Caution>{t('startAnew.caution')}</Caution>
          <Button variant="danger" onClick={() => answer('')}>
            {t('startAnew.action')}
          </Button>
        </>
      );
    case 'failed':
      return (
        <Button variant="primary" onClick={() => answer('')}>
          {t('failed.action')}
        </Button>
      );
    default:
      return <p role="status">{t('working.text')}</p>;
  }
}

function Form(props: { readonly onSubmit: () => void; readonly children: ReactNode }) {
  return (
    <form
      className="dialog-form"
      onSubmit={(event) => {
        event.preventDefault();
        props.onSubmit();
      }}
    >
      {props.children}
      <Button type="submit" variant="primary">
        {t('continue')}
      </Button>
    </form>
  );
}

function Server({ step, answer }: { readonly step: StepOf<'server'>; readonly answer: Answer }) {
  const [text, setText] = useState(step.text);
  return (
    <Form onSubmit={() => answer(text)}>
      <TextField
        label={t('server.label')}
        hint={t('server.hint')}
        value={text}
        onChange={({ target }) => setText(target.value)}
        // The text is selected, so that a pasted invite replaces the one from the last try.
        onFocus={({ target }) => target.select()}
        {...{ required: true, spellCheck: false, dir: 'ltr', 'data-first': true }}
      />
    </Form>
  );
}

function Passphrase({ isNew, answer }: { readonly isNew: boolean; readonly answer: Answer }) {
  const [[first, second], setTyped] = useState(['', '']);
  const [differs, setDiffers] = useState(false);
  const submit = () => (isNew && first !== second ? setDiffers(true) : answer(first ?? ''));
  return (
    <Form onSubmit={submit}>
      {isNew && <p>{t('choosePassphrase.lead', { count: PASSPHRASE_CHARACTERS_MIN })}</p>}
      {differs && (
        <Failure error={{ message: t('differs.message'), remedy: t('differs.remedy') }} />
      )}
      <TextField
        label={t('passphrase')}
        value={first}
        minLength={isNew ? PASSPHRASE_CHARACTERS_MIN : undefined}
        onChange={({ target }) => setTyped([target.value, second ?? ''])}
        {...{ type: 'password', required: true, 'data-first': true }}
      />
      {isNew && (
        <TextField
          label={t('repeat')}
          value={second}
          onChange={({ target }) => setTyped([first ?? '', target.value])}
          {...{ type: 'password', required: true }}
        />
      )}
    </Form>
  );
}

function Invite({ step, answer }: { readonly step: StepOf<'invite'>; readonly answer: Answer }) {
  const { host, isOpened } = step;
  return (
    <>
      <p>{t(isOpened ? 'invite.opened' : 'invite.lead', { host })}</p>
      {isOpened && (
        <Button variant="primary" data-first onClick={() => answer('next')}>
          {t('invite.next')}
        </Button>
      )}
      <Button variant={isOpened ? 'quiet' : 'primary'} onClick={() => answer('browser')}>
        {t('invite.browser')}
      </Button>
      <GoBack answer={answer} />
    </>
  );
}

function GoBack({ answer }: { readonly answer: Answer }) {
  return (
    <Button variant="quiet" onClick={() => answer('cancel')}>
      {t('another')}
    </Button>
  );
}

/** The page's texts for the agent's common errors. The agent's own advice refers to the command line. */
const FAILURES = {
  WINDOW_LINK_UNKNOWN: 'noLink',
  WINDOW_NO_SERVER: 'noServer',
  AGENT_SERVER_OTHER: 'otherServer',
  AGENT_PASSPHRASE_WRONG: 'wrongPassphrase',
  AGENT_PASSPHRASE_UNFIT: 'unfitPassphrase',
  AGENT_KEYRING_LOCKED: 'lockedKeyring',
  AGENT_KEYRING_EMPTY: 'lostKey',
  AGENT_REMOVED: 'removed',
  AGENT_LINK_UNUSED: 'notConfirmed',
  LINK_TIMEOUT: 'notConfirmed',
  LINK_GONE: 'notConfirmed',
  LINK_DIGITS: 'otherDigits',
} as const;

function inWords({ code, message }: FirstStartFailure) {
  if (!Object.hasOwn(FAILURES, code)) return { message, remedy: t('otherFailure', { code }) };
  const name = FAILURES[code as keyof typeof FAILURES];
  return { message: t(`${name}.message`), remedy: t(`${name}.remedy`) };
}
