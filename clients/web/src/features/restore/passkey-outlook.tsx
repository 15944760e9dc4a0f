// The line below a passkey that says whether the passkey can restore the person's data.

import type { Me } from '@rockpool/client-core';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import type { ActionState } from '../../ui/use-action.ts';
import { passkeysToSetUp } from './passkey-states.ts';
import { passkeyOutlookInWords, t } from './texts.ts';

/** If the passkey cannot restore yet, a button sets that up. */
export function PasskeyRestoreStatus(
  props: Pick<ActionState, 'busy' | 'run'> & { readonly me: Me; readonly passkeyId: string },
) {
  const { me, passkeyId, busy, run } = props;
  const { rockpool } = useServices();
  const words = passkeyOutlookInWords(me, passkeyId);
  if (words === undefined) return null;
  return (
    <>
      <p className="small">{words}</p>
      {passkeysToSetUp(me).includes(passkeyId) && (
        <Button busy={busy} onClick={() => run(() => rockpool.setRestorable(true))}>
          {t('passkey.finish')}
        </Button>
      )}
    </>
  );
}
