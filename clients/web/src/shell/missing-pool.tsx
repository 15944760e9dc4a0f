import { places, usePlace } from '../platform/place/use-place.ts';
import { useView } from '../platform/services.ts';
import { t } from '../start/page-texts.ts';
import { Button } from '../ui/button.tsx';

export function MissingPool() {
  const { poolId } = usePlace();
  const removal = useView().me?.removedFrom?.find((it) => it.poolId === poolId);
  return (
    <section className="no-pools">
      <h1>{removal ? t('removedTitle', { pool: removal.pool }) : t('missingTitle')}</h1>
      <p className="soft">{removal ? t('removed', { name: removal.by }) : t('missing')}</p>
      <Button look="primary" onClick={() => places.replace({ pane: 'pools' })}>
        {t('toYourPools')}
      </Button>
    </section>
  );
}
