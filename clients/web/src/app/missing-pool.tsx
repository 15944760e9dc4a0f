import { places } from '../place/use-place.ts';
import { Button } from '../ui/button.tsx';
import { t } from './page-texts.ts';

export function MissingPool() {
  return (
    <section className="no-pools">
      <h1>{t('missingTitle')}</h1>
      <p className="soft">{t('missing')}</p>
      <Button look="primary" onClick={() => places.replace({ pane: 'pools' })}>
        {t('toYourPools')}
      </Button>
    </section>
  );
}
