import type { PoolView } from '@rockpool/client-core';
import { useServices, useView } from '../../services.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { Switch } from '../../ui/switch.tsx';
import { useAction } from '../../ui/use-action.ts';
import { awaitsOwnDevice } from '../own-pool/first-sync-words.ts';
import { SERVER_ANCHOR_WORDS, useServerAnchor } from '../pools/use-server-anchor.ts';
import { alwaysOnInWords } from './always-on-words.ts';

/** Tells who keeps the pool available, and lets a person with an always-on device decide about their own. */
export function AlwaysOn({ pool }: { readonly pool: PoolView }) {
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
  const canAdd = useServerAnchor(pool.role === 'owner' && !hasAnchor);
  if (words === undefined && !canChoose && !canAdd) return null;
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
        {canAdd && (
          <>
            <p className="small">
              The server’s always-on device can keep this pool. {SERVER_ANCHOR_WORDS}
            </p>
            <Button busy={busy} onClick={() => run(() => rockpool.addServerAnchor(pool.id))}>
              Add the server’s device
            </Button>
          </>
        )}
        {error !== undefined && <Failure error={error} />}
      </div>
    </section>
  );
}
