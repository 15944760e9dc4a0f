import type { PoolView } from '@rockpool/client-core';
import { useServices, useView } from '../../services.ts';
import { Failure } from '../../ui/failure.tsx';
import { Switch } from '../../ui/switch.tsx';
import { useAction } from '../../ui/use-action.ts';
import { alwaysOnInWords } from './always-on-words.ts';

/** Tells who keeps the pool available, and lets a person with an always-on device decide about their own. */
export function AlwaysOn({ pool }: { readonly pool: PoolView }) {
  const { rockpool } = useServices();
  const { me, ownPool } = useView();
  const { busy, error, run } = useAction();
  const words = alwaysOnInWords(pool.members);
  const canChoose = ownPool !== undefined && me?.devices.some(({ kind }) => kind === 'anchor');
  if (words === undefined && !canChoose) return null;
  return (
    <section>
      <h3>Always available</h3>
      <div className="details-always-on">
        {words !== undefined && <p className="small">{words}</p>}
        {canChoose && (
          <Switch
            label="Keep this pool"
            isOn={!pool.isNotKept}
            busy={busy}
            onChange={(isOn) => run(() => rockpool.keepPool(pool.id, isOn))}
          >
            {pool.isNotKept
              ? 'Your always-on device stays out of this pool.'
              : 'Your always-on device stores and passes on what is written here.'}
          </Switch>
        )}
        {error !== undefined && <Failure error={error} />}
      </div>
    </section>
  );
}
