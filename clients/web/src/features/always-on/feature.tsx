// The feature for always-on devices, which keep a pool available while its members are offline.

import type { PoolView } from '@rockpool/client-core';
import { useServices, useView } from '../../platform/services.ts';
import { usesMailbox } from '../../shell/conversation/only-here.ts';
import type { Feature } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { awaitsOwnDevice } from '../../ui/presence.ts';
import { Switch } from '../../ui/switch.tsx';
import { useAction } from '../../ui/use-action.ts';
import { alwaysOnInWords, serverAnchorInWords, useServerAnchor } from './keepers.ts';
import { t } from './texts.ts';

/** Shows whose always-on devices serve the pool, and lets a person choose whether their own always-on device does. */
function AlwaysOnSection({ pool }: { readonly pool: PoolView }) {
  const { rockpool } = useServices();
  const { me, ownPool } = useView();
  const { busy, error, run } = useAction();
  const words = alwaysOnInWords(pool.members);
  const canChoose =
    ownPool !== undefined &&
    !awaitsOwnDevice(me) &&
    me?.devices.some(({ kind }) => kind === 'anchor');
  const hasAnchor = pool.members.some(({ devices }) =>
    devices.some(({ kind }) => kind === 'anchor'),
  );
  const canAdd = useServerAnchor(
    pool.role === 'owner' && !pool.chat && !hasAnchor && !usesMailbox(pool),
  );
  if (words === undefined && !canChoose && !canAdd) return null;
  return (
    <section>
      <h3>{t('alwaysOn.title')}</h3>
      <div className="details-always-on">
        {words !== undefined && <p className="small">{words}</p>}
        {canChoose && (
          <Switch
            label={t('alwaysOn.keep')}
            isOn={!pool.isNotKept}
            busy={busy}
            onChange={(isOn) => run(() => rockpool.keepPool(pool.id, isOn))}
          >
            {pool.isNotKept ? t('alwaysOn.off') : t('alwaysOn.on')}
          </Switch>
        )}
        {canAdd && (
          <>
            <p className="small">
              {t('alwaysOn.offer')} {serverAnchorInWords()}
            </p>
            <Button busy={busy} onClick={() => run(() => rockpool.addServerAnchor(pool.id))}>
              {t('alwaysOn.add')}
            </Button>
          </>
        )}
        {error !== undefined && <Failure error={error} />}
      </div>
    </section>
  );
}

export const alwaysOn: Feature = {
  detailSections: [AlwaysOnSection],
};
