// For an action that the agent's window lacks: tells the person where to do it instead.

import { publicOrigin } from '../../platform/adapters/agent-window.ts';
import { rich } from '../../platform/language/rich.ts';
import { pathOf } from '../../platform/place/place.ts';
import { COMMANDS } from './commands.tsx';
import { t } from './texts.ts';

const WEB_CLIENT_DIALOGS = {
  passkeys: 'devices',
  adding: 'add-device',
} as const;

export function InWebClient({ what }: { readonly what: keyof typeof WEB_CLIENT_DIALOGS }) {
  const href = publicOrigin() + pathOf({ dialog: WEB_CLIENT_DIALOGS[what] });
  const address = (
    <a href={href} target="_blank" rel="noreferrer" data-web-client>
      {new URL(href).host}
    </a>
  );
  return <p>{rich(t, `inWebClient.${what}`, { address })}</p>;
}

export function InTerminal({ what }: { readonly what: 'signingOut' | 'archive' }) {
  return <p>{rich(t, `inTerminal.${what}`, COMMANDS)}</p>;
}
