// What comes back on a new phone: the line in Settings, its dialog, and the offer to accounts that lack it.

import { LifeBuoy, X } from 'lucide-react';
import { useState } from 'react';
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { keepIfPossible, pageStorage } from '../../platform/adapters/borrowed-computer.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import { notBorrowed } from '../../shell/dialogs.tsx';
import type { DialogProps, Feature } from '../../shell/feature.ts';
import { isFullDevice } from '../../shell/rights.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { useAction } from '../../ui/use-action.ts';
import { RestoreDialog } from './restore-dialog.tsx';
import { outlookInWords, t } from './texts.ts';
import '../notifications/notifications.css';

const ASKED_KEY = 'rockpool-restore-asked';

export const restore: Feature = {
  dialogs: { restore: notBorrowed<DialogProps>(RestoreDialog) },
  railNotes: isAgentWindow ? [] : [Offer],
  settings: [
    {
      dialog: 'restore',
      Icon: LifeBuoy,
      label: () => t('title'),
      hint: outlookInWords,
      isOffered: isFullDevice,
    },
  ],
};

function Offer() {
  const { rockpool } = useServices();
  const { me, ownPool, pools } = useView();
  const { busy, run } = useAction();
  const [wasAsked, setAsked] = useState(() => pageStorage().getItem(ASKED_KEY) !== null);
  if (me?.restore === undefined || me.firstSync || wasAsked || pools.length === 0) return null;
  const { state, openingPasskeys, paperKeyOpens } = me.restore;
  const lacksKey = state === 'saved' && openingPasskeys === 0 && !paperKeyOpens;
  if (ownPool?.backup !== undefined && !lacksKey) return null;
  const end = () => {
    // The focused button disappears.
    document.querySelector<HTMLElement>('.pool-rail-item')?.focus();
    setAsked(true);
    keepIfPossible(ASKED_KEY, '1');
  };
  const accept = async () => {
    const done = await run(() => rockpool.setRestorable(true));
    if (done.ok || done.error.code === 'RESTORE_NO_SECRET') end();
    openDialog('restore');
  };
  return (
    <section className="notifications-offer" aria-label={t('title')}>
      <p className="small">{t('offer')}</p>
      <IconButton label={t('notNow')} icon={<X />} onClick={end} />
      <div>
        <Button look="quiet" busy={busy} onClick={accept}>
          {t('usePasskey')}
        </Button>
      </div>
    </section>
  );
}
