import type { PoolView } from '@rockpool/client-core';
import { BookmarkPlus, Plus } from 'lucide-react';
import { rich } from '../../language/rich.ts';
import { openDialog } from '../../place/use-place.ts';
import { useView } from '../../services.ts';
import { Button } from '../../ui/button.tsx';
import { PoolAvatar } from '../pools/pool-avatar.tsx';
import { awaitsOwnDevice } from './first-sync-words.ts';
import { t } from './texts.ts';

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
