import { X } from 'lucide-react';
import { t } from '../../features/pools/texts.ts';
import { useServices, useView } from '../../platform/services.ts';
import { IconButton } from '../../ui/button.tsx';
import { dateInWords } from '../../ui/words.ts';
import { focusPane } from '../focus.ts';

/** Items of the list of pools that say why a pool is no longer in it. */
export function RemovalNotes() {
  const { rockpool } = useServices();
  return useView().me?.removedFrom?.map(({ poolId, pool, by, timeMs }) => (
    <li key={poolId} className="pool-rail-removed soft small">
      <p>{t('removed', { pool, by, date: dateInWords(timeMs, 'shortDayAndTime') })}</p>
      <IconButton
        label={t('removed.dismiss', { pool })}
        icon={<X />}
        onClick={() => {
          focusPane('pools');
          rockpool.dismissRemoval(poolId);
        }}
      />
    </li>
  ));
}
