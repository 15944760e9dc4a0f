// The dialog with a pool's settings: those that owners choose for everybody, and those that each person chooses alone.

import type { PoolView } from '@rockpool/client-core';
import english from '../../../../messages/en/rules.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';
import { useServices, useView } from '../../../platform/services.ts';
import { renderSlot, useSlots } from '../../../shell/slots.ts';
import { Advanced } from '../../../ui/advanced.tsx';
import { Dialog } from '../../../ui/dialog.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { Switch } from '../../../ui/switch.tsx';
import { useAction } from '../../../ui/use-action.ts';
import { PictureField } from '../../profiles/picture-field.tsx';
import { RetentionField } from './kept-field.tsx';
import { ImportanceField, RuleFields, RuleList } from './pool-rules.tsx';
import './settings-dialog.css';

const t = texts('rules', english);

/** Changes take effect at once, so the dialog has no button for saving. */
export function SettingsDialog(props: { readonly pool: PoolView; readonly onClose: () => void }) {
  const { pool } = props;
  const { rockpool } = useServices();
  const { poolSettings } = useSlots();
  const isOwner = pool.role === 'owner';
  return (
    <Dialog title={t(props.pool.chat ? 'title.chat' : 'title')} onClose={props.onClose}>
      {isOwner && <PoolPicture pool={pool} />}
      <section className="dialog-form pool-settings">
        <h3>{t('forAll')}</h3>
        {isOwner ? <RuleFields pool={pool} /> : <RuleList pool={pool} />}
      </section>
      <Advanced>
        {isOwner && <ImportanceField pool={pool} />}
        <section className="dialog-form pool-settings">
          <h3>{t('forYou')}</h3>
          <RetentionField
            where="here"
            days={pool.keptDaysHere ?? 0}
            daysMax={pool.rules?.keptDays}
            onChange={(days) => rockpool.setKeptDaysHere(pool.id, days)}
          />
          <ReadReceiptsSwitch />
          {renderSlot(poolSettings, { pool })}
        </section>
      </Advanced>
    </Dialog>
  );
}

function PoolPicture({ pool }: { readonly pool: PoolView }) {
  const { rockpool } = useServices();
  const { error, run } = useAction();
  return (
    <>
      <PictureField
        name={pool.name}
        hue={pool.hue}
        picture={pool.picture}
        square
        onChange={(it) =>
          run(() => rockpool.setPoolPicture(pool.id, it === 'removed' ? undefined : it.jpeg))
        }
      />
      {error !== undefined && <Failure error={error} />}
    </>
  );
}

function ReadReceiptsSwitch() {
  const { rockpool } = useServices();
  const { me } = useView();
  const { busy, error, run } = useAction();
  return (
    <div>
      <Switch
        label={t('shareSeen')}
        isOn={me?.sharesSeen === true}
        busy={busy}
        onChange={(isOn) => run(() => rockpool.shareSeen(isOn))}
      >
        {t('shareSeenHint')}
      </Switch>
      {error !== undefined && <Failure error={error} />}
    </div>
  );
}
