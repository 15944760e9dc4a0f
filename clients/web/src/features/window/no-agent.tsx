import { rich } from '../../platform/language/rich.ts';
import { WelcomeFrame } from '../../ui/welcome-frame.tsx';
import { COMMANDS } from './commands.tsx';
import { t } from './texts.ts';

/** It offers no reload: the port of an agent that has stopped may belong to any program. */
export function NoAgent({ reason }: { readonly reason: 'stopped' | 'refused' | 'otherVersion' }) {
  return (
    <WelcomeFrame title={t(`${reason}.title`)}>
      <p role="alert">{rich(t, `${reason}.text`, COMMANDS)}</p>
    </WelcomeFrame>
  );
}
