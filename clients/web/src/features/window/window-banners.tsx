// The notices of the agent's window: that its page did not come from a server, what the window cannot do, and why its
// agent has ended.

import { ShieldCheck } from 'lucide-react';
import english from '../../../messages/en/window.json' with { type: 'json' };
import { publicOrigin } from '../../platform/adapters/agent-window.ts';
import { rich } from '../../platform/language/rich.ts';
import { texts } from '../../platform/language/texts.ts';
import { pathOf } from '../../platform/place/place.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { WelcomeFrame } from '../../ui/welcome-frame.tsx';
import './window.css';

export const t = texts('window', english);

export function WindowBanner() {
  return (
    <Button
      variant="quiet"
      className="window-note"
      icon={<ShieldCheck aria-hidden="true" />}
      onClick={() => openDialog('install')}
    >
      {t('note')}
    </Button>
  );
}

export function WindowDialog({ onClose }: { readonly onClose: () => void }) {
  return (
    <Dialog title={t('note')} onClose={onClose}>
      <p data-first tabIndex={-1}>
        {t('promise')}
      </p>
      <p>{rich(t, 'closing', COMMANDS)}</p>
      <InWebClient what="passkeys" />
    </Dialog>
  );
}

const commandAsCode = (words: string) => (
  <code className="window-command" dir="ltr">
    {words}
  </code>
);

/** The values for the placeholders `open` and `quit` in the translated texts. */
const COMMANDS = {
  open: commandAsCode('rockpool open'),
  quit: commandAsCode('rockpool open --quit'),
};

const WEB_CLIENT_DIALOGS = {
  passkeys: 'devices',
  adding: 'add-device',
  firstSync: 'devices',
} as const;

/** Tells the person to use the web client for a task that the agent's window cannot do. */
export function InWebClient({ what }: { readonly what: keyof typeof WEB_CLIENT_DIALOGS }) {
  const href = publicOrigin() + pathOf({ dialog: WEB_CLIENT_DIALOGS[what] });
  const address = (
    <a href={href} target="_blank" rel="noreferrer" data-web-client>
      {new URL(href).host}
    </a>
  );
  return <p>{rich(t, `inWebClient.${what}`, { address })}</p>;
}

/** Remembers that the person asked to quit in this window, so that the agent's end needs no explanation. */
export const quitting = { isAsked: false };

/** The page offers no reload, because the port of a stopped agent may belong to any other program. */
export function NoAgent({
  reason,
}: {
  readonly reason: 'stopped' | 'refused' | 'otherVersion' | 'signedOut' | 'removed';
}) {
  return (
    <WelcomeFrame title={t(`${reason}.title`)}>
      <p role="alert">
        {reason === 'stopped' && quitting.isAsked
          ? t('quit.done')
          : rich(t, `${reason}.text`, COMMANDS)}
      </p>
    </WelcomeFrame>
  );
}
