// The feature that restores a person's data on a new phone: its row in Settings, its dialog, and the offer to accounts
// that have not turned it on.

import type { ClientView } from '@rockpool/client-core';
import { LifeBuoy, X } from 'lucide-react';
import { useState } from 'react';
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { pageStorage, storeIfPossible } from '../../platform/adapters/borrowed-computer.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Banner } from '../../shell/banners/banner.tsx';
import { notBorrowed } from '../../shell/dialogs.tsx';
import type { DialogProps, Feature } from '../../shell/feature.ts';
import { isFullDevice } from '../../shell/rights.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { useAction } from '../../ui/use-action.ts';
import { awaitedRows } from './awaited-rows.ts';
import { passkeysToSetUp } from './passkey-states.ts';
import { RestoreDialog } from './restore-dialog.tsx';
import { restoreStatusInWords, t } from './texts.ts';
import '../notifications/notifications.css';

const ASKED_KEY = 'rockpool-restore-asked';

export const restore: Feature = {
  dialogs: { restore: notBorrowed<DialogProps>(RestoreDialog) },
  awaitedRows: [awaitedRows],
  railBanners: isAgentWindow ? [] : [Offer],
  settings: [
    {
      dialog: 'restore',
      Icon: LifeBuoy,
      label: () => t('title'),
      hint: restoreStatusInWords,
      isOffered: isFullDevice,
    },
  ],
};

function Offer() {
  const { rockpool } = useServices();
  const view = useView();
  const { busy, error, run } = useAction();
  const [ended, setEnded] = useState<string>();
  const offer = offerIn(view);
  if (offer === undefined || offer.key === ended || pageStorage().getItem(offer.key) !== null)
    return null;
  const end = () => {
    // The focused button disappears with the banner, so the focus moves to the list of pools.
    document.querySelector<HTMLElement>('.pool-rail-item')?.focus();
    setEnded(offer.key);
    storeIfPossible(offer.key, '1');
  };
  const accept = async () => {
    const done = await run(() => rockpool.setRestorable(true));
    if (done.ok) end();
    // The dialog also opens if the passkey returned no PRF secret, because it explains what can then be restored.
    if (done.ok || done.error.code === 'RESTORE_NO_SECRET') openDialog('restore');
  };
  return (
    <Banner topic="restoreOffer">
      <section className="notifications-offer" aria-label={t('title')}>
        <p className="small">{t(offer.text)}</p>
        <IconButton label={t('notNow')} icon={<X />} onClick={end} />
        <div>
          {error !== undefined && error.code !== 'RESTORE_NO_SECRET' && <Failure error={error} />}
          {offer.text === 'outlook.noSecret' ? (
            <Button variant="quiet" onClick={() => openDialog('paper-key')}>
              {t('makePaperKey')}
            </Button>
          ) : (
            <Button variant="quiet" busy={busy} onClick={accept}>
              {t('usePasskey')}
            </Button>
          )}
        </div>
      </section>
    </Banner>
  );
}

/**
 * Returns the offer to show, if any. `key` is the storage key that marks it as answered. Each additional passkey needs
 * its own setup, and so gets its own offer and key.
 */
function offerIn({ me, ownPool, pools }: ClientView) {
  if (me?.restore === undefined || me.firstSync || pools.length === 0) return undefined;
  if (ownPool?.backup === undefined) return { text: 'offer', key: ASKED_KEY } as const;
  const { isOn, state, openingPasskeys, paperKeyOpens, isLocked } = me.restore;
  if (!isOn || state !== 'saved' || isLocked) return undefined;
  const unfinished = passkeysToSetUp(me).at(-1);
  if (openingPasskeys === 0 && !paperKeyOpens)
    return { text: unfinished ? 'offer' : 'outlook.noSecret', key: ASKED_KEY } as const;
  return unfinished && me.passkeys.length > 1
    ? ({ text: 'offer.further', key: `${ASKED_KEY}-${unfinished}` } as const)
    : undefined;
}
