import type { PoolView } from '@rockpool/client-core';
import { useServices } from '../../../platform/services.ts';
import { Button } from '../../../ui/button.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { useAction } from '../../../ui/use-action.ts';
import { dateInWords } from '../../../ui/words.ts';
import { t } from './texts.ts';
import './open-invites.css';

/** The invites of a pool that can still be used, whoever made them. */
export function OpenInvites({ pool }: { readonly pool: PoolView }) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  if (pool.invites.length === 0) return null;
  return (
    <section>
      <h3>{t('open')}</h3>
      <ul className="open-invites">
        {pool.invites.map(({ id, usesLeft, expiryMs }) => (
          <li key={id}>
            <span>
              {t('openInvite', { count: usesLeft, date: dateInWords(expiryMs, 'shortDayAndTime') })}
            </span>
            <Button
              look="quiet"
              busy={busy}
              onClick={() => run(() => rockpool.withdrawInvite(pool.id, id))}
            >
              {t('withdraw')}
            </Button>
          </li>
        ))}
      </ul>
      {error !== undefined && <Failure error={error} />}
    </section>
  );
}
