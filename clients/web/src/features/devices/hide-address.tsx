import { useServices, useView } from '../../services.ts';
import { Caution } from '../../ui/caution.tsx';
import { Failure } from '../../ui/failure.tsx';
import { Switch } from '../../ui/switch.tsx';
import { useAction } from '../../ui/use-action.ts';
import './hide-address.css';

/** The setting that hides this device's address: others then reach it through a relay only. */
export function HideAddress() {
  const { rockpool } = useServices();
  const { me } = useView();
  const { busy, error, run } = useAction();
  if (me === undefined) return null;
  return (
    <section className="hide-address" aria-label="This device">
      <Switch
        label="Hide my address"
        isOn={me.hidesAddress}
        busy={busy}
        onChange={(isOn) => run(() => rockpool.hideAddress(isOn))}
      >
        The members of your pools usually learn this device’s network address, which tells roughly
        where you are. If you hide it, all data goes through a relay of your server, which is
        slower. The server still cannot read the data. If your server has no relay, this device
        cannot reach any other.
      </Switch>
      <div role="status">
        {me.cannotConnect !== undefined && <Caution>{me.cannotConnect}</Caution>}
      </div>
      {error !== undefined && <Failure error={error} />}
    </section>
  );
}
