import type { PoolView } from '@rockpool/client-core';
import { BookmarkPlus, Plus } from 'lucide-react';
import { awaitsOwnDevice } from '../../features/own-devices/first-sync-words.ts';
import { t } from '../../features/own-devices/texts.ts';
import { rich } from '../../platform/language/rich.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { PoolAvatar } from '../../ui/pool-avatar.tsx';

/** Explains "My devices" while nothing is in it. */
export function EmptyOwnPool({ pool }: { readonly pool: PoolView }) {
  const { me } = useView();
  return (
    <section className="nobody-yet">
      <PoolAvatar pool={pool} isOwn />
      <h2>{t('emptyTitle')}</h2>
      <p className="soft">
        {rich(t, 'emptyLead', { icon: <BookmarkPlus role="img" aria-label={t('save')} /> })}
      </p>
      {awaitsOwnDevice(me) && <p className="soft">{t('awaitsDevice')}</p>}
      {me?.devices.length === 1 && (
        <Button
          look="primary"
          icon={<Plus aria-hidden="true" />}
          onClick={() => openDialog('add-device')}
        >
          {t('addFirstDevice')}
        </Button>
      )}
    </section>
  );
}
